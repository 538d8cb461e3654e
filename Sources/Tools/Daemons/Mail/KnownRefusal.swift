/// A mail provider's reply whose own words don't say what to do.
struct KnownRefusal {
    /// The reply has one of them. They are in small letters.
    let signs: [String]
    let cause: MailFailure.Cause
    let advice: String

    static let all = [
        KnownRefusal(
            signs: ["basic authentication is"], cause: .account,
            advice: "Microsoft takes no password for SMTP from this account, even the right one. "
                + "Ask its administrator to allow basic authentication, or use another provider."),
        // The code 5.7.139 is no sign, because it covers other failed logins too.
        KnownRefusal(
            signs: ["smtpclientauthentication is disabled", "security defaults"], cause: .account,
            advice: "Microsoft 365 blocks this login, even with the right password. The mailbox "
                + "needs \"Authenticated SMTP\", which security defaults rule out. Ask its "
                + "administrator, or use another provider."),
        KnownRefusal(
            signs: ["sendasdenied", "5.7.60 "], cause: .sender,
            advice: "Send from the account's own address, or give it the permission \"Send As\" "
                + "in Microsoft 365."),
        KnownRefusal(
            signs: ["application-specific password"], cause: .password,
            advice: "Google needs an app password, and not the account's own password."),
        // SendGrid and SMTP2GO.
        KnownRefusal(
            signs: ["verified sender identity", "sender domain not verified"], cause: .sender,
            advice: "Verify the sender's address or domain in the mail provider's dashboard."),
        // Exim, as web hosts run it. It says this in its reply to a recipient.
        KnownRefusal(
            signs: ["sender verify failed"], cause: .sender,
            advice: "Create a mailbox for the sender's address, or send from one that exists."),
        KnownRefusal(
            signs: ["email address is not verified"], cause: .sender,
            advice: "Verify the sender in this region of Amazon SES, and leave the sandbox, which "
                + "only writes to verified addresses."),
    ]
}
