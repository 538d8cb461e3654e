/// The French texts of the mail to buyers. `Wording` explains the fields.
extension Wording {
    static let french = Wording(
        language: "fr",
        tickets: "Vos billets",
        newTickets: "Vos nouveaux billets",
        newDate: "Nouvelle date",
        showCancelled: "L’événement est annulé",
        orderCancelled: "Votre commande est annulée",
        refund: "Votre remboursement",
        newDetails: "Changement d’horaire ou de lieu",
        changed: "Votre commande a été modifiée",
        passedOn: "Billets transférés",
        reserved: "Votre réservation",
        released: "Votre réservation a pris fin",
        order: "Numéro de commande :",
        open: "Ouvrir vos billets en ligne",
        pay: "Payer ou refuser",
        questions: "Pour toute question, contactez-nous :",
        keep: "Présentez cet e-mail à l’entrée. Toute personne qui a ses liens ou ses "
            + "codes peut utiliser vos places.",
        issued: "Ces billets ont été émis pour vous.",
        replaceEarlier: "Ils en remplacent d’autres, qui ne sont plus valables.",
        replaced:
            "Vos anciens billets pour ces places ont été remplacés et ne sont plus valables :",
        givenAway: "Ces billets ont été transférés à une autre personne ou adresse. Vos codes "
            + "pour ces places ne sont plus valables :",
        notValid: "Ces billets ne sont plus valables :",
        validBelow: "Les billets ci-dessous sont valables.",
        othersStay: "Les billets de vos autres commandes ne sont pas concernés.",
        ask: "Si vous n’avez pas demandé ces places, ne les payez pas.",
        payBy: { "Elles sont réservées jusqu’au \($0)." },
        toPay: {
            "Les places ci-dessous vous sont réservées. Veuillez régler \($0) à la billetterie, "
                + "avec votre numéro de commande. Vous recevrez ensuite vos billets."
        },
        moved: { "L’événement est déplacé du \($0) au \($1)." },
        movedTo: { "L’événement est déplacé au \($0)." },
        notMoved: { "L’événement a toujours lieu le \($0). Nous avons corrigé l’entrée d’agenda." },
        newTimes: { "L’heure de fin a changé. L’événement a désormais lieu le \($0)." },
        newPlace: "Le nom ou l’adresse de la salle a changé :",
        checkDetails:
            "Vérifiez l’horaire et le lieu ci-dessous. Ils ont pu changer depuis votre commande.",
        staysValid: "Vos billets restent valables.",
        staysReserved: "Vos places restent réservées.",
        notReserved: "Votre réservation de ces places est annulée, sans aucun frais.",
        money: Money(
            refunded: { "La somme de \($0) a été remboursée." },
            refundedToCard: {
                "La somme de \($0) a été remboursée sur le moyen de paiement utilisé."
            },
            chargedBack: { "La banque a déjà restitué \($0), car le paiement a été contesté." },
            inProgress: {
                "Nous procédons au remboursement de \($0) sur le moyen de paiement utilisé. "
                    + "Cela peut prendre quelques jours."
            },
            delayed: { "Le remboursement de \($0) est retardé. Contactez-nous s’il n’arrive pas." },
            disputed: {
                "Le paiement est contesté. Le remboursement de \($0) attend la décision de "
                    + "la banque."
            },
            failed: {
                "Le remboursement de \($0) sur le moyen de paiement utilisé a échoué. "
                    + "Contactez-nous pour que nous puissions le verser autrement."
            },
            collect: {
                "Nous vous devons \($0). Venez retirer cette somme à la billetterie, avec "
                    + "votre numéro de commande."
            },
            owed: {
                "Nous vous devons \($0). Contactez-nous avec votre numéro de commande pour "
                    + "convenir du versement."
            },
            due: {
                "Le paiement de cette commande donne lieu à un remboursement de \($0). "
                    + "Contactez-nous si vous ne l’avez pas reçu."
            },
            owedInAll: { "Au total, il reste \($0) à rembourser pour cette commande." },
            surcharge: { "Vous avez payé une différence de \($0)." },
            toPayer: { "Il s’agit de billets pour \($0) qui ont été payés avec votre commande." },
            bounced: {
                "Le remboursement de \($0) ne vous est pas parvenu. "
                    + "Nous réglons cela avec le dernier titulaire des billets."
            },
            surplus: "Nous avons reçu un paiement pour lequel aucun billet n’a été émis.",
            renewed: "La banque est revenue sur sa décision concernant le paiement contesté. "
                + "Ce remboursement est donc redevenu exigible.",
            nothing: "Cette annulation ne donne pas lieu à un remboursement."),
        notation: Notation(
            weekdays: "dimanche lundi mardi mercredi jeudi vendredi samedi",
            months: "janvier février mars avril mai juin juillet août septembre octobre "
                + "novembre décembre",
            date: { "\($0) \($1) \($2) \($3) à" }, colon: "\u{A0}:", groupMark: "\u{202F}",
            symbols: "ARS=$AR AUD=$AU BMD=$BM BND=$BN BRL=R$ BZD=$BZ CAD=$CA CLP=$CL COP=$CO "
                + "EUR=€ FJD=$FJ FKP=£FK GBP=£GB GIP=£GI ILS=₪ INR=₹ KRW=₩ LBP=£LB MXN=$MX "
                + "NAD=$NA NZD=$NZ SBD=$SB SGD=$SG SRD=$SR TTD=$TT USD=$US UYU=$UY VND=₫ "
                + "WST=$WS XAF=FCFA XOF=F\u{202F}CFA XPF=FCFP"))
}
