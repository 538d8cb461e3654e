/// The English texts of the mail to buyers. `Wording` explains the fields.
extension Wording {
    static let english = Wording(
        language: "en",
        tickets: "Your tickets",
        newTickets: "Your new tickets",
        newDate: "New date",
        showCancelled: "The show is cancelled",
        orderCancelled: "Your order is cancelled",
        refund: "Your refund",
        newDetails: "Change of time or place",
        changed: "Your order has changed",
        passedOn: "Tickets passed on",
        reserved: "Your reservation",
        released: "Your reservation has ended",
        order: "Order number:",
        open: "Open your tickets online",
        pay: "Pay or decline",
        questions: "If you have questions, contact us:",
        keep: "Show this mail at the door. Anyone who has its links or codes can use your "
            + "seats.",
        issued: "These tickets were issued for you.",
        replaceEarlier: "They replace earlier ones, which no longer work.",
        replaced: "Your earlier tickets for these seats were replaced, and no longer work:",
        givenAway: "These tickets were passed on to another person or address, so your codes "
            + "for them no longer work:",
        notValid: "These tickets are no longer valid:",
        validBelow: "The tickets below are valid.",
        othersStay: "This doesn’t affect the tickets of your other orders.",
        ask: "If you didn’t ask for these seats, don’t pay for them.",
        payBy: { "They are reserved for you until \($0)." },
        toPay: {
            "The seats below are reserved for you, and \($0) is due. Please pay at the box "
                + "office, with your order number. You get your tickets when you have paid."
        },
        moved: { "The show has moved from \($0) to \($1)." },
        movedTo: { "The show has moved to \($0)." },
        notMoved: { "The show still starts on \($0). We have corrected its calendar entry." },
        newTimes: { "The show’s end has changed. It now takes place on \($0)." },
        newPlace: "The venue has a new name or address:",
        checkDetails:
            "Please check the time and the place below. They may have changed since you booked.",
        staysValid: "Your tickets stay valid.",
        staysReserved: "Your seats stay reserved.",
        notReserved: "Your reservation for these seats has ended, and you have nothing to pay:",
        money: Money(
            refunded: { "\($0) has been refunded." },
            refundedToCard: { "\($0) has been refunded to the card or account that paid." },
            chargedBack: {
                "The bank has already returned \($0), because the payment was disputed."
            },
            inProgress: {
                "We are arranging a refund of \($0) to the card or account that paid. It "
                    + "can take several days."
            },
            delayed: { "The refund of \($0) is delayed. Contact us if it doesn’t arrive." },
            disputed: {
                "The payment is disputed, so the refund of \($0) waits for the bank’s decision."
            },
            failed: {
                "The refund of \($0) to the card or account that paid has failed. Please "
                    + "contact us, so that we can pay it another way."
            },
            collect: {
                "We owe you \($0). Please collect it at the box office, and bring your "
                    + "order number."
            },
            owed: {
                "We owe you \($0). Please contact us with your order number to arrange the "
                    + "payment."
            },
            due: {
                "This order’s payment has a refund of \($0). Contact us if you haven’t "
                    + "received it."
            },
            owedInAll: { "In all, \($0) is still to be paid back for this order." },
            surcharge: { "You have paid a difference of \($0)." },
            toPayer: { "This concerns tickets for \($0) that were paid for with your order." },
            bounced: {
                "The refund of \($0) didn’t reach your card or account. "
                    + "We are settling it with the tickets’ last holder."
            },
            surplus: "We received a payment that didn’t buy any tickets.",
            renewed: "The bank has reversed its decision on the disputed payment, so this refund "
                + "has become due again.",
            nothing: "There is no refund for this cancellation."),
        notation: Notation(
            weekdays: "Sunday Monday Tuesday Wednesday Thursday Friday Saturday",
            months: "January February March April May June July August September October "
                + "November December",
            date: { "\($0), \($1) \($2) \($3) at" }, decimalMark: ".", groupMark: ",",
            symbolPosition: .before,
            symbols: "AUD=A$ BRL=R$ CAD=CA$ CNY=CN¥ EUR=€ GBP=£ HKD=HK$ ILS=₪ INR=₹ JPY=¥ "
                + "KRW=₩ MXN=MX$ NZD=NZ$ PHP=₱ TWD=NT$ USD=$ VND=₫ XAF=FCFA XCD=EC$ "
                + "XOF=F\u{202F}CFA XPF=CFPF"))
}
