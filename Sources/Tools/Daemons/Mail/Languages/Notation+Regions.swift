/// Regional formats of dates and money in the mail to buyers. For example, `en-us` writes
/// "Saturday, January 16, 2027 at 7:30 PM" where plain English has "Saturday, 16 January 2027 at
/// 19:30".
extension Notation {
    /// Applies a region's differences from its language. Other regions keep the language's formats.
    /// - Parameter locale: in lower case, such as `de-ch`.
    mutating func adapt(to locale: String) {
        adaptTimes(to: locale)
        adaptMoney(to: locale)
    }

    private mutating func adaptTimes(to locale: String) {
        // The arguments of `date` are the weekday, the day, the month and the year.
        switch locale {
        case "en-us", "en-ca": date = { "\($0), \($2) \($1), \($3) at" }
        case "en-au", "en-ie": date = { "\($0) \($1) \($2) \($3) at" }
        case "fr-ch": date = { "\($0), \($1) \($2) \($3) à" }
        case "de-at": months = "Jänner" + months.drop { $0 != " " }
        case "fr-ca": hourMark = " h "
        default: break
        }
        switch locale {
        case "en-us": dayHalves = ("AM", "PM")
        case "en-au", "en-in", "en-nz": dayHalves = ("am", "pm")
        case "en-ca", "es-mx": dayHalves = ("a.m.", "p.m.")
        default: break
        }
    }

    private mutating func adaptMoney(to locale: String) {
        // Appending to `symbols` overrides a symbol, because a currency's last entry counts.
        switch locale {
        case "en-gb", "en-ie": symbols += " JPY=JP¥ USD=US$"
        case "en-ca": symbols += " CAD=$ JPY=JP¥ USD=US$"
        case "en-nz": symbols += " JPY=JP¥ NZD=$ USD=US$"
        case "en-au": symbols = "AUD=$ SCR=Rs XPF=CFP"
        case "en-in":
            higherGroupDigits = 2
            symbols += " JPY=JP¥"
        case "de-at": symbolPosition = .beforeSpace
        case "de-ch":
            symbolPosition = .beforeSpace
            decimalMark = "."
            groupMark = "'"
            symbols += " EUR=EUR"
        case "es-mx":
            symbolPosition = .before
            decimalMark = "."
            groupMark = ","
            groupedDigitsMin = 4
            symbols = "MRU=UM MXN=$ XPF=CFPF"
        case "fr-ca":
            groupMark = "\u{A0}"
            symbols =
                "AUD=$\u{A0}AU BRL=R$ CAD=$ CNY=CN¥ EUR=€ GBP=£ HKD=$\u{A0}HK JPY=¥ "
                + "NZD=$\u{A0}NZ SGD=$\u{A0}SG USD=$\u{A0}US"
        case "fr-ch": decimalMark = "."
        default: break
        }
    }
}
