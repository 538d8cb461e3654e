/// The Italian texts of the mail to buyers. `Wording` explains the fields.
extension Wording {
    static let italian = Wording(
        language: "it",
        tickets: "I tuoi biglietti",
        newTickets: "I tuoi nuovi biglietti",
        newDate: "Nuova data",
        showCancelled: "L’evento è annullato",
        orderCancelled: "Il tuo ordine è annullato",
        refund: "Il tuo rimborso",
        newDetails: "Cambio di orario o di luogo",
        changed: "Il tuo ordine è cambiato",
        passedOn: "Biglietti trasferiti",
        reserved: "La tua prenotazione",
        released: "La tua prenotazione è terminata",
        order: "Numero d’ordine:",
        open: "Apri i tuoi biglietti online",
        pay: "Paga o rifiuta",
        questions: "Per qualsiasi domanda, contattaci:",
        keep: "Mostra questa e-mail all’ingresso. Chiunque abbia i suoi link o codici può "
            + "usare i tuoi posti.",
        issued: "Questi biglietti sono stati emessi per te.",
        replaceEarlier: "Ne sostituiscono altri, che non sono più validi.",
        replaced: "I tuoi biglietti precedenti per questi posti sono stati sostituiti e non "
            + "sono più validi:",
        givenAway: "Questi biglietti sono stati trasferiti a un’altra persona o a un altro "
            + "indirizzo. I tuoi codici per questi posti non sono più validi:",
        notValid: "Questi biglietti non sono più validi:",
        validBelow: "I biglietti qui sotto sono validi.",
        othersStay: "Questo non riguarda i biglietti degli altri tuoi ordini.",
        ask: "Se non hai richiesto questi posti, non pagarli.",
        payBy: { "Sono riservati fino a \($0)." },
        toPay: {
            "I posti qui sotto sono prenotati per te. Paga \($0) in biglietteria, con il tuo "
                + "numero d’ordine. Poi riceverai i biglietti."
        },
        moved: { "L’evento è stato spostato da \($0) a \($1)." },
        movedTo: { "L’evento è stato spostato a \($0)." },
        notMoved: { "L’evento resta fissato per \($0). Abbiamo corretto la voce del calendario." },
        newTimes: { "L’orario di fine è cambiato. L’evento è ora fissato per \($0)." },
        newPlace: "La sede ha un nuovo nome o un nuovo indirizzo:",
        checkDetails:
            "Controlla l’orario e il luogo qui sotto. Potrebbero essere cambiati dopo l’ordine.",
        staysValid: "I biglietti restano validi.",
        staysReserved: "I posti restano prenotati.",
        notReserved: "La prenotazione di questi posti è annullata, e non c’è nulla da pagare:",
        money: Money(
            refunded: { "L’importo di \($0) è stato rimborsato." },
            refundedToCard: {
                "L’importo di \($0) è stato rimborsato sul metodo di pagamento usato."
            },
            chargedBack: {
                "La banca ha già stornato \($0), perché il pagamento è stato contestato."
            },
            inProgress: {
                "Stiamo disponendo un rimborso di \($0) sul metodo di pagamento usato. Può "
                    + "richiedere alcuni giorni."
            },
            delayed: { "Il rimborso di \($0) è in ritardo. Contattaci se non arriva." },
            disputed: {
                "Il pagamento è contestato. Il rimborso di \($0) attende la decisione della "
                    + "banca."
            },
            failed: {
                "Il rimborso di \($0) sul metodo di pagamento usato non è riuscito. "
                    + "Contattaci, così potremo pagarlo in un altro modo."
            },
            collect: {
                "Ti dobbiamo \($0). Ritira l’importo in biglietteria, con il tuo numero d’ordine."
            },
            owed: {
                "Ti dobbiamo \($0). Contattaci con il tuo numero d’ordine per concordare il "
                    + "pagamento."
            },
            due: {
                "Per il pagamento di questo ordine è previsto un rimborso di \($0). "
                    + "Contattaci se non l’hai ricevuto."
            },
            owedInAll: { "In totale, restano da rimborsare \($0) per questo ordine." },
            surcharge: { "Hai pagato una differenza di \($0)." },
            toPayer: { "Si tratta di biglietti per \($0) pagati con il tuo ordine." },
            bounced: {
                "Il rimborso di \($0) non è arrivato sul tuo conto. "
                    + "Ce ne occupiamo con l’ultimo titolare dei biglietti."
            },
            surplus: "Abbiamo ricevuto un pagamento per cui non sono stati emessi biglietti.",
            renewed: "La banca ha cambiato la sua decisione sul pagamento contestato, quindi "
                + "questo rimborso ti spetta di nuovo.",
            nothing: "Per questo annullamento non è previsto un rimborso."),
        notation: Notation(
            weekdays: "domenica lunedì martedì mercoledì giovedì venerdì sabato",
            months: "gennaio febbraio marzo aprile maggio giugno luglio agosto settembre ottobre "
                + "novembre dicembre",
            date: { "\($0) \($1) \($2) \($3) alle ore" }, groupedDigitsMin: 5,
            symbols: "AUD=A$ CAD=CA$ CNY=CN¥ EUR=€ GBP=£ ILS=₪ NZD=NZ$ PHP=₱ THB=฿ XAF=FCFA "
                + "XCD=EC$ XOF=F\u{202F}CFA XPF=CFPF"))
}
