/// The amounts that Stripe accepts, in a currency's minor unit as Stripe counts it
/// (docs.stripe.com/currencies).
enum StripeAmounts {
    private static let currencies = Set(
        """
        aed afn all amd ang aoa ars aud awg azn bam bbd bdt bhd bif bmd bnd bob brl bsd bwp \
        byn bzd cad cdf chf clp cny cop crc cve czk djf dkk dop dzd egp etb eur fjd fkp gbp \
        gel gip gmd gnf gtq gyd hkd hnl htg huf idr ils inr isk jmd jod jpy kes kgs khr kmf \
        krw kwd kyd kzt lak lbp lkr lrd lsl mad mdl mga mkd mmk mnt mop mur mvr mwk mxn myr \
        mzn nad ngn nio nok npr nzd omr pab pen pgk php pkr pln pyg qar ron rsd rub rwf sar \
        sbd scr sek sgd shp sle sos srd std szl thb tjs tnd top try ttd twd tzs uah ugx usd \
        uyu uzs vnd vuv wst xaf xcd xof xpf yer zar zmw
        """.split(separator: " ").map(String.init))

    private static let smallest: [String: Int64] = [
        "usd": 50, "eur": 50, "chf": 50, "aud": 50, "cad": 50, "nzd": 50, "sgd": 50, "brl": 50,
        "inr": 50, "zar": 50, "gbp": 30, "aed": 200, "pln": 200, "ron": 200, "myr": 200,
        "dkk": 250, "nok": 300, "sek": 300, "hkd": 400, "mxn": 1_000, "thb": 1_000, "czk": 1_500,
        "jpy": 50, "krw": 50, "huf": 17_500,
    ]

    /// Cards take up to twelve digits.
    private static let largest: Int64 = 999_999_999_999

    /// The step between valid amounts, where the unit is finer than the currency. ISK and UGX have
    /// no decimals and are sent times 100. The others have three decimals, and the last is unused.
    private static let steps: [String: Int64] = [
        "isk": 100, "ugx": 100, "bhd": 10, "jod": 10, "kwd": 10, "omr": 10, "tnd": 10,
    ]

    static func check(_ amount: Int64, _ currency: String) throws(StripeProblem) {
        guard currencies.contains(currency) else {
            throw .unfit("currency", "\(currency) is not supported by this account.")
        }
        guard amount >= max(1, smallest[currency, default: 1]) else {
            throw StripeProblem(
                code: "amount_too_small", parameter: "amount",
                "\(amount) is less than the smallest charge in \(currency).")
        }
        guard amount <= largest else {
            throw StripeProblem(
                code: "amount_too_large", parameter: "amount", "\(amount) is too much.")
        }
        let step = steps[currency, default: 1]
        guard amount.isMultiple(of: step) else {
            throw .unfit("amount", "An amount in \(currency) must be a multiple of \(step).")
        }
    }
}
