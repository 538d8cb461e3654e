import CommandSupport
import Glibc
import Primitives
import SystemIO

/// The texts of one of the buyer's page's languages.
struct Wording {
    let language: String
    let tickets, newTickets, offer, newDate, showCancelled, orderCancelled, refund: String
    let open, keep, replaced, changed, moved, notValid, ask: String
    let payBy, back: @Sendable (String) -> String
    /// From Sunday, and from January.
    let weekdays, months: String
    let date:
        @Sendable (_ weekday: Substring, _ day: Int32, _ month: Substring, _ year: Int32) -> String

    /// Use it before other threads start. Adding a variable can crash their `getenv`, but changing
    /// one can't.
    static let machineZone = {
        setenv("TZ", ":/etc/localtime", 0)
        return String(cString: getenv("TZ"))
    }()

    /// The time in the zone, or in UTC if this machine doesn't know the zone.
    func text(of time: WallTime, in zone: String?) -> String {
        let file = zone.flatMap(Self.file(ofZone:))
        // The C library has only one zone at a time, and only this thread uses it.
        setenv("TZ", file.map { ":\($0)" } ?? "UTC0", 1)
        defer { setenv("TZ", Self.machineZone, 1) }
        tzset()
        var (seconds, parts) = (Int(time.rawValue / 1_000), tm())
        localtime_r(&seconds, &parts)
        let day = date(
            weekdays.split(separator: " ")[Int(parts.tm_wday)], parts.tm_mday,
            months.split(separator: " ")[Int(parts.tm_mon)], parts.tm_year + 1_900)
        let clock = [parts.tm_hour, parts.tm_min].map { "\($0 / 10)\($0 % 10)" }.joined(
            separator: ":")
        return "\(day), \(clock) (\(file != nil ? zone ?? "" : "UTC"))"
    }

    /// Browsers still use old names such as Asia/Calcutta. Debian 13 and Ubuntu 24.04 have no files
    /// for them, but `tzdata.zi` lists each as a line `L NEW OLD`.
    private static func file(ofZone name: String) -> String? {
        let folder = getenv("TZDIR").map { String(cString: $0) } ?? "/usr/share/zoneinfo"
        if FileSystem.isFile("\(folder)/\(name)") { return "\(folder)/\(name)" }
        let lines = ((try? readFile("\(folder)/tzdata.zi")) ?? []).split(separator: 0x0A)
        for line in lines where line.first == UInt8(ascii: "L") {
            let words = String(decoding: line, as: UTF8.self).split(separator: " ")
            guard words.count == 3, words[2] == name else { continue }
            if FileSystem.isFile("\(folder)/\(words[1])") { return "\(folder)/\(words[1])" }
        }
        return nil
    }

    func text(of amount: Int64, in currency: Currency) -> String {
        let digits = currency.text(amount)
        return "\(language == "en" ? digits : digits.replacing(".", with: ",")) \(currency.code)"
    }
}

extension Wording {
    /// - Parameter language: a tag such as `de-CH`. Unknown languages get English.
    init(language: String?) {
        let wanted = language?.prefix(while: \.isLetter).lowercased()
        self = [.german, .french, .spanish, .italian].first { $0.language == wanted } ?? .english
    }

    private static let english = Wording(
        language: "en", tickets: "Your tickets", newTickets: "Your new tickets",
        offer: "We have seats for you", newDate: "New date", showCancelled: "The show is cancelled",
        orderCancelled: "Your order is cancelled", refund: "Your refund",
        open: "Open your tickets, and show them at the door:",
        keep: "Anyone who has this link or these codes can use your seats.",
        replaced: "These tickets replace earlier ones, which no longer work.",
        changed: "Your order has changed. These are its valid tickets.",
        moved: "The show has a new date or time. Your tickets stay valid.",
        notValid: "These tickets are no longer valid.",
        ask: "If you didn’t ask for these seats, don’t pay for them.",
        payBy: { "They are reserved for you until \($0). Open the link to pay or decline." },
        back: { "\($0) goes back to the person who paid." },
        weekdays: "Sunday Monday Tuesday Wednesday Thursday Friday Saturday",
        months: "January February March April May June July August September October November "
            + "December", date: { "\($0), \($1) \($2) \($3)" })

    private static let german = Wording(
        language: "de", tickets: "Ihre Tickets", newTickets: "Ihre neuen Tickets",
        offer: "Wir haben Plätze für Sie", newDate: "Neuer Termin",
        showCancelled: "Die Veranstaltung fällt aus",
        orderCancelled: "Ihre Bestellung ist storniert", refund: "Ihre Erstattung",
        open: "Öffnen Sie Ihre Tickets und zeigen Sie sie am Einlass:",
        keep: "Jeder, der diesen Link oder diese Codes hat, kann Ihre Plätze nutzen.",
        replaced: "Diese Tickets ersetzen frühere, die nicht mehr gelten.",
        changed: "Ihre Bestellung wurde geändert. Dies sind die gültigen Tickets.",
        moved: "Die Veranstaltung hat einen neuen Termin. Ihre Tickets bleiben gültig.",
        notValid: "Diese Tickets gelten nicht mehr.",
        ask: "Wenn Sie diese Plätze nicht angefragt haben, bezahlen Sie bitte nicht.",
        payBy: {
            "Sie sind bis \($0) reserviert. Über den Link können Sie bezahlen oder ablehnen."
        }, back: { "\($0) gehen an die Person zurück, die bezahlt hat." },
        weekdays: "Sonntag Montag Dienstag Mittwoch Donnerstag Freitag Samstag",
        months:
            "Januar Februar März April Mai Juni Juli August September Oktober November Dezember",
        date: { "\($0), \($1). \($2) \($3)" })

    private static let french = Wording(
        language: "fr", tickets: "Vos billets", newTickets: "Vos nouveaux billets",
        offer: "Nous avons des places pour vous", newDate: "Nouvelle date",
        showCancelled: "L’événement est annulé", orderCancelled: "Votre commande est annulée",
        refund: "Votre remboursement", open: "Ouvrez vos billets et présentez-les à l’entrée :",
        keep: "Toute personne qui a ce lien ou ces codes peut utiliser vos places.",
        replaced: "Ces billets en remplacent d’autres, qui ne sont plus valables.",
        changed: "Votre commande a été modifiée. Voici ses billets valables.",
        moved: "L’événement change de date ou d’horaire. Vos billets restent valables.",
        notValid: "Ces billets ne sont plus valables.",
        ask: "Si vous n’avez pas demandé ces places, ne les payez pas.",
        payBy: { "Elles sont réservées jusqu’au \($0). Ouvrez le lien pour payer ou refuser." },
        back: { "La somme de \($0) est remboursée à la personne qui a payé." },
        weekdays: "dimanche lundi mardi mercredi jeudi vendredi samedi",
        months: "janvier février mars avril mai juin juillet août septembre octobre novembre "
            + "décembre", date: { "\($0) \($1 == 1 ? "1er" : "\($1)") \($2) \($3)" })

    private static let spanish = Wording(
        language: "es", tickets: "Tus entradas", newTickets: "Tus nuevas entradas",
        offer: "Tenemos entradas para ti", newDate: "Nueva fecha",
        showCancelled: "El evento se ha cancelado", orderCancelled: "Tu pedido se ha cancelado",
        refund: "Tu reembolso", open: "Abre tus entradas y muéstralas en la puerta:",
        keep: "Cualquiera que tenga este enlace o estos códigos puede usar tus asientos.",
        replaced: "Estas entradas sustituyen a otras, que ya no son válidas.",
        changed: "Tu pedido ha cambiado. Estas son sus entradas válidas.",
        moved: "El evento tiene nueva fecha u hora. Tus entradas siguen siendo válidas.",
        notValid: "Estas entradas ya no son válidas.",
        ask: "Si no has pedido estas entradas, no las pagues.",
        payBy: { "Están reservadas hasta el \($0). Abre el enlace para pagar o rechazarlas." },
        back: { "Se devuelven \($0) a la persona que pagó." },
        weekdays: "domingo lunes martes miércoles jueves viernes sábado",
        months: "enero febrero marzo abril mayo junio julio agosto septiembre octubre noviembre "
            + "diciembre", date: { "\($0), \($1) de \($2) de \($3)" })

    private static let italian = Wording(
        language: "it", tickets: "I tuoi biglietti", newTickets: "I tuoi nuovi biglietti",
        offer: "Abbiamo dei posti per te", newDate: "Nuova data",
        showCancelled: "L’evento è annullato", orderCancelled: "Il tuo ordine è annullato",
        refund: "Il tuo rimborso", open: "Apri i tuoi biglietti e mostrali all’ingresso:",
        keep: "Chiunque abbia questo link o questi codici può usare i tuoi posti.",
        replaced: "Questi biglietti ne sostituiscono altri, che non sono più validi.",
        changed: "Il tuo ordine è cambiato. Questi sono i biglietti validi.",
        moved: "L’evento ha una nuova data o un nuovo orario. I biglietti restano validi.",
        notValid: "Questi biglietti non sono più validi.",
        ask: "Se non hai richiesto questi posti, non pagarli.",
        payBy: { "Sono riservati fino a \($0). Apri il link per pagare o rifiutare." },
        back: { "L’importo di \($0) viene rimborsato a chi ha pagato." },
        weekdays: "domenica lunedì martedì mercoledì giovedì venerdì sabato",
        months: "gennaio febbraio marzo aprile maggio giugno luglio agosto settembre ottobre "
            + "novembre dicembre", date: { "\($0) \($1) \($2) \($3)" })
}
