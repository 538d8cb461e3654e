/// The Spanish texts of the mail to buyers. `Wording` explains the fields.
extension Wording {
    static let spanish = Wording(
        language: "es",
        tickets: "Tus entradas",
        newTickets: "Tus nuevas entradas",
        newDate: "Nueva fecha",
        showCancelled: "El evento se ha cancelado",
        orderCancelled: "Tu pedido se ha cancelado",
        refund: "Tu reembolso",
        newDetails: "Cambio de horario o de lugar",
        changed: "Tu pedido ha cambiado",
        passedOn: "Entradas transferidas",
        reserved: "Tu reserva",
        released: "Tu reserva ha finalizado",
        order: "Número de pedido:",
        open: "Abrir tus entradas en línea",
        pay: "Pagar o rechazar",
        questions: "Si tienes preguntas, contáctanos:",
        keep: "Muestra este correo en la puerta. Cualquiera que tenga sus enlaces o "
            + "códigos puede usar tus asientos.",
        issued: "Estas entradas se han emitido para ti.",
        replaceEarlier: "Sustituyen a otras, que ya no son válidas.",
        replaced: "Tus entradas anteriores para estos asientos se han sustituido y ya no son "
            + "válidas:",
        givenAway: "Estas entradas se han transferido a otra persona o dirección. Tus códigos "
            + "para ellas ya no son válidos:",
        notValid: "Estas entradas ya no son válidas:",
        validBelow: "Las entradas siguientes son válidas.",
        othersStay: "Esto no afecta a las entradas de tus otros pedidos.",
        ask: "Si no has pedido estas entradas, no las pagues.",
        payBy: { "Están reservadas hasta el \($0)." },
        toPay: {
            "Los asientos siguientes están reservados para ti. Paga \($0) en taquilla, con tu "
                + "número de pedido. Después recibirás tus entradas."
        },
        moved: { "El evento pasa del \($0) al \($1)." },
        movedTo: { "El evento pasa al \($0)." },
        notMoved: { "El evento sigue siendo el \($0). Hemos corregido la cita del calendario." },
        newTimes: { "La hora de fin ha cambiado. El evento será el \($0)." },
        newPlace: "El recinto tiene un nuevo nombre o una nueva dirección:",
        checkDetails: "Comprueba abajo la hora y el lugar. Pueden haber cambiado desde tu reserva.",
        staysValid: "Tus entradas siguen siendo válidas.",
        staysReserved: "Tu reserva se mantiene.",
        notReserved: "Tu reserva de estos asientos queda anulada, y no tienes que pagar nada:",
        money: Money(
            refunded: { "Se han reembolsado \($0)." },
            refundedToCard: { "Se han reembolsado \($0) al medio de pago utilizado." },
            chargedBack: { "El banco ya ha devuelto \($0), porque se disputó el pago." },
            inProgress: {
                "Estamos tramitando un reembolso de \($0) al medio de pago utilizado. Puede "
                    + "tardar unos días."
            },
            delayed: { "El reembolso de \($0) se ha retrasado. Contáctanos si no llega." },
            disputed: {
                "El pago está en disputa. El reembolso de \($0) espera la decisión del banco."
            },
            failed: {
                "El reembolso de \($0) al medio de pago utilizado ha fallado. Contáctanos "
                    + "para que podamos pagarlo de otra forma."
            },
            collect: {
                "Te debemos \($0). Recoge el importe en taquilla, con tu número de pedido."
            },
            owed: { "Te debemos \($0). Contáctanos con tu número de pedido para acordar el pago." },
            due: {
                "Al pago de este pedido le corresponde un reembolso de \($0). Contáctanos "
                    + "si no lo has recibido."
            },
            owedInAll: { "En total, quedan \($0) por devolver de este pedido." },
            surcharge: { "Has pagado una diferencia de \($0)." },
            toPayer: { "Se trata de entradas para \($0) que se pagaron con tu pedido." },
            bounced: {
                "El reembolso de \($0) no ha llegado a tu cuenta. "
                    + "Lo resolveremos con el último titular de las entradas."
            },
            surplus: "Hemos recibido un pago por el que no se han emitido entradas.",
            renewed: "El banco ha cambiado su decisión sobre el pago disputado, así que este "
                + "reembolso vuelve a corresponderte.",
            nothing: "Esta cancelación no tiene reembolso."),
        notation: Notation(
            weekdays: "domingo lunes martes miércoles jueves viernes sábado",
            months: "enero febrero marzo abril mayo junio julio agosto septiembre octubre "
                + "noviembre diciembre",
            date: { "\($0), \($1) de \($2) de \($3)," }, groupedDigitsMin: 5,
            symbols: "EUR=€ THB=฿ USD=US$ VND=₫ XPF=CFPF"))
}
