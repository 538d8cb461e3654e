import SeatingPlans

/// Words with one meaning, in the languages that tables of orders come in. Case and accents don't
/// matter. The entry `cancelad*` matches a word's beginning, and `*anzahl` any part of a word.
struct Vocabulary {
    private let words: Set<String>
    private let beginnings, parts: [String]

    private init(_ list: String) {
        func entries(where isWanted: (Substring) -> Bool) -> [String] {
            list.split(whereSeparator: \.isWhitespace).filter(isWanted).flatMap {
                String($0).plainWords
            }
        }
        words = Set(entries { _ in true })
        beginnings = entries { $0.last == "*" }
        parts = entries { $0.first == "*" }
    }

    /// - Parameter word: one of a text's `plainWords`.
    func has(_ word: String) -> Bool {
        words.contains(word) || beginnings.contains(where: word.hasPrefix)
            || parts.contains { word.contains($0) }
    }

    func isIn(_ words: [String]) -> Bool { words.contains(where: has) }

    // MARK: states

    static let paid = Self(
        """
        paid confirmed sold sale booked complete completed valid active attending succeeded success
        successful captured settled approved accepted received erhalten purchase purchased bezahlt
        gültig verkauft verkauf gebucht bestätigt abgeschlossen payé payée validé validée confirmé
        confirmée vendu vente pagado pagada confirmado confirmada válido vendido pago pagato
        confermato betaald bevestigd geldig opłacon* zapłacon* zaplaceno betald betalt maksettu
        fizetve ödendi оплачен* 支払済* 已支付
        """)
    static let cancelled = Self(
        """
        cancel cancelled canceled cancellation refund refunded void voided deleted revoked reversed
        reversal chargeback chargedback storno storniert stornierung stornodatum erstattet
        erstattung rückerstattet rückgabe zurückgegeben ungültig annulé annulée annulation remboursé
        remboursée remboursement cancelad* anulad* reembolsad* reembolso annullat* rimborsat*
        geannuleerd terugbetaald anulowan* zwrócon* zwrot zrušen* stornován* avbokad makulerad
        annulleret kansellert refundert refunderet återbetald peruttu peruutettu törölve iptal
        отмен* возврат キャンセル 已取消 已退款
        """)
    static let unpaid = Self(
        "unpaid unbezahlt impayé impayée impagado onbetaald nieopłacon* nezaplaceno obetald")
    /// These two may also describe a parcel or a mail.
    static let failed = Self(
        """
        failed expired declined rejected returned return invalid inactive released abandoned
        abgelaufen fehlgeschlagen retoure retour expiré échoué refusé devuelto caducado scaduto
        verlopen mislukt
        """)
    static let pending = Self(
        """
        pending provisional open reserved awaiting waiting hold overdue offen ausstehend reserviert
        attente réservé pendiente pendente attesa openstaand oczekuj*
        """)
    /// States of a ticket that say nothing about its payment.
    static let uneventful = Self(
        """
        ok free comp complimentary issued printed sent emailed mailed downloaded transferred
        delivered shipped collected fulfilled scanned used unused redeemed checked attended noshow
        registered posted gedruckt versendet versandt eingecheckt kostenlos freikarte gratuit gratis
        """)
    static let partly = Self(
        "partial partially partly teilweise teilerstattet teilbezahlt partiellement parcialmente")
    static let yes = Self("yes y true t x full ja j wahr oui vrai sí sim tak ano да")
    static let no = Self(
        "no n false f none not nein nicht falsch non faux nee niet não nie ne nej ej ikke не нет")
    static let state = Self(
        """
        status state payment zahlung zahlungsstatus zahlstatus bezahlstatus bestellstatus
        ticketstatus buchungsstatus zustand statut état paiement estado stato pagamento betaalstatus
        betaling betalningsstatus stan stav płatności tila durum статус
        """)
    /// Words that change nothing in a state, as in "Order cancelled at".
    static let filler = Self(
        """
        order ticket booking attendee item line transaction registration reservation invoice
        financial reason fully is was at on in date flag am de del di du la en commande billet
        pedido ordine full online
        """)

    // MARK: headers

    /// A header with one of these is about neither the ticket nor its price.
    static let otherSubject = Self(
        """
        deliver* ship* dispatch* fulfil* *mail sms newsletter marketing consent opt member* loyalty
        points lifetime subscription insurance protect* policy print* gate pickup collection call
        door doors entrance age birth* phone zip postcode days parking dinner meal survey aid gdpr
        previous old preferred requested payout settlement capacity available max limit waiver
        refundable *versand liefer* zustell* einlass eingang alter geburt* livraison envoi porte
        envío entrega puerta spedizione consegna verzend* bezorg* wysyłk* dostaw*
        """)
    /// Such a column matters only if it has a cancellation, a refund or a currency.
    static let nearSubject = Self("card cash position scan* check checkin")
    static let net = Self("net netto neto")
    static let fee = Self(
        """
        fee fees tax taxes vat gst net netto neto subtotal commission donation tip levy surcharge
        service processing postage shipping delivery insurance *gebühr *steuer mwst ust spende
        proceeds earnings erlös nettop* nettob* versand* frais tva ht don iva btw moms
        """)
    static let including = Self("incl including inc inkl with")
    static let refund = Self(
        """
        refund* returned back credit credited chargeback *erstatt rückzahl* gutschrift storno*
        rembours* reembols* devuelto devolu* rimbors* terugbet* restitu* zwrot* zwrócon* vrácen*
        återbet* возврат* 返金* 退款*
        """)
    static let discount = Self(
        """
        discount* coupon promo reduction rebate *rabat nachlass ermäßigung remise descuento desconto
        sconto korting zniżka sleva скидка
        """)
    static let debt = Self(
        "balance outstanding owed owing unpaid due offen* restbetrag solde reste saldo")
    static let received = Self(
        """
        paid charged received collected payment final actual sale sold selling *bezahlt gezahlt*
        zahlbetrag endpreis payé réglé pagado cobrado pago pagato betaald zapłacon* zaplaceno betalt
        оплачено
        """)
    static let total = Self(
        "total totale totaal amount gesamt* *summe *betrag montant importe importo bedrag kwota")
    static let price = Self(
        "price face list value regular original *preis prix tarif precio prezzo *prijs cena")
    static let notMoney = Self("id no nr number code ref reference date at on method")
    static let quantity = Self("quantit* quantidade qty qté cantidad")
    static let count = Self(
        """
        quantit* quantidade qty qté count tickets seats places persons people guests attendees
        admissions admits pax party units *anzahl menge stück stückzahl stk karten plätze
        personen nb billets cantidad entradas biglietti posti aantal ilość liczba počet antal antall
        määrä kpl darab adet items admit adults количество 枚数 数量
        """)
    /// Words that may stand beside those for an amount or a count.
    static let numberDetail = Self(
        """
        no nr num number of size nombre número der sold booked seat biletów miejsc vstupenek grand
        gross net sum for by customer buyer actually brutto ttc valor cents minor
        """)
    static let last = Self("last to end thru through bis letzter dernier hasta último tot")
    static let show = Self(
        """
        event subevent show performance perf production screening concert match veranstaltung*
        vorstellung* aufführung* spectacle représentation événement evento función spettacolo
        voorstelling* evenement wydarzeni* spektakl* představení föreställning
        """)
    /// Words that may stand beside those for a show.
    static let showDetail = Self("name title of der de del du la nom")
    static let order = Self(
        """
        order* purchase* book* bought sale sold confirm* transaction* invoice receipt created
        updated modified paid payment registered export* expir* until due *bestell *kauf *buchung
        auftrag* vorgang* commande achat réservation pedido compra ordine acquisto bestel*
        zamówieni* zakupu
        """)
    static let guest = Self(
        """
        attendee guest participant visitor patron purchaser holder ticketholder teilnehmer* gast
        gastname besucher* nom prénom nombre apellido* nome cognome naam voornaam achternaam imię
        nazwisko
        """)
    static let namePart = Self(
        """
        first last given family surname prénom nom nombre apellido* nome cognome voornaam achternaam
        imię nazwisko
        """)
    static let nameDetail = Self("name full ticket s des du del")
    static let currency = Self(
        """
        usd eur gbp chf cad aud nzd jpy cny inr sek nok dkk isk pln czk huf ron bgn try rub uah brl
        mxn ars clp zar sgd hkd krw aed ils thb ngn kes egp sar idr myr php vnd twd
        """)
}
