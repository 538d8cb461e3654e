/// The German texts of the mail to buyers. `Wording` explains the fields.
extension Wording {
    static let german = Wording(
        language: "de",
        tickets: "Ihre Tickets",
        newTickets: "Ihre neuen Tickets",
        newDate: "Neuer Termin",
        showCancelled: "Die Veranstaltung fällt aus",
        orderCancelled: "Ihre Bestellung ist storniert",
        refund: "Ihre Erstattung",
        newDetails: "Zeit oder Ort geändert",
        changed: "Ihre Bestellung wurde geändert",
        passedOn: "Tickets weitergegeben",
        reserved: "Ihre Reservierung",
        released: "Ihre Reservierung ist aufgehoben",
        order: "Bestellnummer:",
        open: "Tickets online öffnen",
        pay: "Bezahlen oder ablehnen",
        questions: "Bei Fragen erreichen Sie uns hier:",
        keep: "Zeigen Sie diese E-Mail am Einlass. Jeder, der die Links oder Codes hat, "
            + "kann Ihre Plätze nutzen.",
        issued: "Diese Tickets wurden für Sie ausgestellt.",
        replaceEarlier: "Sie ersetzen frühere, die nicht mehr gelten.",
        replaced: "Ihre bisherigen Tickets für diese Plätze wurden ersetzt und gelten nicht mehr:",
        givenAway: "Diese Tickets wurden an eine andere Person oder Adresse weitergegeben. "
            + "Ihre Codes dafür gelten nicht mehr:",
        notValid: "Diese Tickets gelten nicht mehr:",
        validBelow: "Die folgenden Tickets sind gültig.",
        othersStay: "Die Tickets Ihrer anderen Bestellungen sind davon nicht betroffen.",
        ask: "Wenn Sie diese Plätze nicht angefragt haben, bezahlen Sie bitte nicht.",
        payBy: { "Sie sind bis \($0) reserviert." },
        toPay: {
            "Die folgenden Plätze sind für Sie reserviert. Bitte zahlen Sie \($0) mit Ihrer "
                + "Bestellnummer an der Kasse. Danach erhalten Sie Ihre Tickets."
        },
        moved: { "Die Veranstaltung wurde von \($0) auf \($1) verlegt." },
        movedTo: { "Die Veranstaltung wurde auf \($0) verlegt." },
        notMoved: { "Beginn ist weiterhin am \($0). Wir haben den Kalendereintrag korrigiert." },
        newTimes: { "Das Ende hat sich geändert. Die Veranstaltung ist jetzt am \($0)." },
        newPlace: "Der Veranstaltungsort hat einen neuen Namen oder eine neue Adresse:",
        checkDetails:
            "Bitte prüfen Sie unten Zeit und Ort. Sie können sich seit der Buchung geändert haben.",
        staysValid: "Ihre Tickets bleiben gültig.",
        staysReserved: "Ihre Plätze bleiben reserviert.",
        notReserved: "Ihre Reservierung für diese Plätze entfällt, und Sie zahlen nichts:",
        money: Money(
            refunded: { "\($0) wurden erstattet." },
            refundedToCard: { "\($0) wurden auf das verwendete Zahlungsmittel erstattet." },
            chargedBack: {
                "Die Bank hat \($0) bereits zurückgebucht, weil die Zahlung angefochten wurde."
            },
            inProgress: {
                "Wir veranlassen eine Erstattung von \($0) auf das verwendete "
                    + "Zahlungsmittel. Das kann einige Tage dauern."
            },
            delayed: {
                "Die Erstattung von \($0) verzögert sich. Bitte melden Sie sich, falls sie "
                    + "ausbleibt."
            },
            disputed: {
                "Die Zahlung wurde angefochten. Die Erstattung von \($0) ruht, bis die Bank "
                    + "entschieden hat."
            },
            failed: {
                "Die Erstattung von \($0) auf das verwendete Zahlungsmittel ist "
                    + "fehlgeschlagen. Bitte melden Sie sich, damit wir den Betrag anders "
                    + "auszahlen können."
            },
            collect: {
                "Ihnen stehen \($0) zu. Bitte holen Sie den Betrag mit Ihrer Bestellnummer "
                    + "an der Kasse ab."
            },
            owed: {
                "Ihnen stehen \($0) zu. Bitte melden Sie sich für die Auszahlung mit Ihrer "
                    + "Bestellnummer bei uns."
            },
            due: {
                "Zur Zahlung dieser Bestellung gibt es eine Erstattung von \($0). Bitte "
                    + "melden Sie sich, falls Sie sie nicht erhalten haben."
            },
            owedInAll: { "Insgesamt stehen für diese Bestellung noch \($0) zur Erstattung aus." },
            surcharge: { "Sie haben einen Aufpreis von \($0) bezahlt." },
            toPayer: { "Es geht um Tickets für \($0), die mit Ihrer Bestellung bezahlt wurden." },
            bounced: {
                "Die Erstattung von \($0) ist nicht bei Ihnen angekommen. "
                    + "Wir klären das mit der Person, die die Tickets zuletzt hatte."
            },
            surplus: "Wir haben eine Zahlung erhalten, für die keine Tickets gebucht wurden.",
            renewed: "Die Bank hat ihre Entscheidung über die angefochtene Zahlung geändert. "
                + "Deshalb ist diese Erstattung wieder fällig geworden.",
            nothing: "Für diese Stornierung gibt es keine Erstattung."),
        notation: Notation(
            weekdays: "Sonntag Montag Dienstag Mittwoch Donnerstag Freitag Samstag",
            months: "Januar Februar März April Mai Juni Juli August September Oktober "
                + "November Dezember",
            date: { "\($0), \($1). \($2) \($3) um" },
            symbols: "AUD=AU$ BRL=R$ CAD=CA$ CNY=CN¥ EUR=€ GBP=£ HKD=HK$ ILS=₪ INR=₹ JPY=¥ "
                + "KRW=₩ MXN=MX$ NZD=NZ$ THB=฿ TWD=NT$ USD=$ VND=₫ XAF=FCFA XCD=EC$ "
                + "XOF=F\u{202F}CFA XPF=CFPF"))
}
