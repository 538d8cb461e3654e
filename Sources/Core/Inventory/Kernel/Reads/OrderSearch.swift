import Primitives

/// Finds orders by the text that box office staff type. The text may be a name, an email address, a
/// phone number, the reference of an order, a payment or a payout, a seat, a ticket code, an order
/// number, or the beginning of an order's or a user's id. There is no index, so a search goes
/// through one event's orders, a page at a time.
package struct OrderSearch: Sendable {
    /// The shortest text that may match the beginning of an id. Ids are random, so a shorter text
    /// would match some by chance.
    private static let idPrefixBytesMin = 12

    /// The most orders that one page goes through.
    package static let ordersMax = 4_000
    fileprivate static let effortPerOrder = 10

    fileprivate let text: String
    /// Nil unless the text may be an email address.
    private let addressKey: String?
    /// The ways to split and spell the text as words. All words of one of them must be found.
    private let tokenizations: [[[UInt8]]]
    /// Nil unless the text may be a part of a phone number.
    private let digits: [UInt8]?
    private let code: TicketCode?
    fileprivate let number: OrderNumber?

    package init(_ text: String) {
        self.text = text.normalized
        addressKey = text.contains("@") ? EmailAddress.key(of: self.text) : nil
        let (bare, spelled) = (Inventory.words(of: text), Catalog.words(of: text, .spelled))
        tokenizations = Set([bare, [bare.joined()], spelled.isEmpty ? bare : spelled]).map {
            words in
            words.map { Array($0.utf8) }
        }
        let typed = Self.digits(of: text)
        digits = typed.count >= 4 && !text.contains(where: \.isLetter) ? typed : nil
        code = TicketCode(text)
        number = OrderNumber(typed: text)
    }

    /// The state of a search in one event's orders.
    struct Pass {
        let search: OrderSearch
        let seat: SeatIndex?
        let orderOfCode: OrderIndex?
        /// How much work this page may still do, in units of about 50 ns. Most of it goes into
        /// converting names to the form that is compared.
        var effortLeft = OrderSearch.ordersMax * OrderSearch.effortPerOrder
    }

    func pass(overEvent index: EventIndex, in shard: borrowing some KernelView) -> Pass {
        let order =
            if let code { shard.order(with: code, ofEvent: index) } else { OrderIndex?.none }
        let layout = shard.events[index].content?.layout
        let seat = layout?.index(ofSeat: text) ?? layout?.index(ofSeat: text.uppercased())
        return Pass(search: self, seat: seat, orderOfCode: order)
    }

    fileprivate func matchesID(_ id: String) -> Bool {
        id.utf8.starts(with: text.utf8)
            && (text.utf8.count >= Self.idPrefixBytesMin || id.utf8.count == text.utf8.count)
    }

    private static func digits(of text: String) -> [UInt8] {
        text.utf8.filter { UInt8(ascii: "0")...UInt8(ascii: "9") ~= $0 }
    }

    /// Whether the text matches the `phone` in an order's metadata. One of the two numbers may have
    /// a country code instead of the other's leading zero.
    fileprivate func isPhone(in metadata: [MetadataEntry]?) -> Bool {
        guard let digits, let phone = metadata?.first(where: { $0.key == "phone" }) else {
            return false
        }
        func has(_ whole: [UInt8], _ part: some Collection<UInt8>) -> Bool {
            whole.indices.contains { whole[$0...].starts(with: part) }
        }
        let stored = Self.digits(of: phone.value)
        // For example, `0171 2345` matches `+49 171 2345`, whichever of them is stored.
        return has(stored, digits)
            || [(stored, digits), (digits, stored)].contains { whole, other in
                let national = other.drop { $0 == UInt8(ascii: "0") }
                return national.count >= 5 && has(whole, national)
            }
    }

    fileprivate func isAddress(_ email: String) -> Bool {
        addressKey != nil && EmailAddress.key(of: email) == addressKey
    }

    fileprivate func isIn(_ texts: [String]) -> Bool {
        if let atSign = text.firstIndex(of: "@"), !text.contains(" ") {
            // An address isn't split into words, because it would then also find all addresses that
            // begin alike.
            let wanted = text.lowercased()
            // A whole address must match exactly. A part such as `@example` may match anywhere.
            let isWhole = atSign > text.startIndex && text[atSign...].dropLast(2).contains(".")
            return texts.contains {
                isAddress($0) || !isWhole && $0.lowercased().contains(wanted)
            }
        }
        let name = SearchableName(texts)
        return tokenizations.contains { $0.allSatisfy(name.hasWord) }
    }
}

extension OrderSearch.Pass {
    mutating func finds(order index: OrderIndex, in shard: borrowing EventShard) -> Bool {
        let row = shard.orders[index].row
        effortLeft -= OrderSearch.effortPerOrder
        if index == orderOfCode || search.matchesID(row.holder) || search.matchesID(row.id.text) {
            return true
        }
        if search.number == OrderNumber(row.id) { return true }
        if let seat, row.seats.contains(seat) { return true }
        // After a reissue or an exchange, an earlier order has the payment.
        var payer: OrderIndex? = index
        while let order = payer, shard.orders.contains(order) {
            if shard.hasMoney(search.text, inOrder: order) { return true }
            payer = shard.formerOrder(ofHold: shard.orders[order].row.holdNumber)
            if payer != nil { effortLeft -= 1 }
        }
        let annotations = shard.annotations(ofHold: row.holdNumber)
        if search.isPhone(in: annotations.metadata) { return true }
        let texts = [annotations.holder?.name, annotations.holder?.email, annotations.reference]
            .compactMap(\.self)
        return findsWords(in: texts)
    }

    /// The search for stewards, who check tickets at the entrance. It only matches a name, a seat,
    /// an order's number or a whole email address. Stewards may not read ids and addresses, so they
    /// must not be able to guess them by trying their beginnings.
    mutating func findsGuest(ofOrder index: OrderIndex, in shard: borrowing some KernelView) -> Bool
    {
        let row = shard.orders[index].row
        effortLeft -= OrderSearch.effortPerOrder
        if let seat, row.seats.contains(seat) { return true }
        if search.number == OrderNumber(row.id) { return true }
        let holder = shard.annotations(ofHold: row.holdNumber).holder
        if let email = holder?.email {
            // Text outside ASCII takes much longer to convert.
            effortLeft -= email.utf8.count * (email.utf8.allSatisfy { $0 < 0x80 } ? 1 : 20)
            if search.isAddress(email) { return true }
        }
        return findsWords(in: [holder?.name].compactMap(\.self))
    }

    private mutating func findsWords(in texts: [String]) -> Bool {
        for text in texts {
            effortLeft -= text.utf8.count * (text.utf8.allSatisfy { $0 < 0x80 } ? 2 : 20)
        }
        return !texts.isEmpty && search.isIn(texts)
    }
}

extension EventShard {
    /// Whether one of the order's payments, refunds or payouts has this reference.
    func hasMoney(_ reference: String, inOrder index: OrderIndex) -> Bool {
        guard !reference.isEmpty else { return false }
        for payment in orders[index].payments {
            if payments[payment].row.reference == reference { return true }
            if payments[payment].row.hasAdded(reference) { return true }
            for refund in payments[payment].refunds {
                if refunds[refund].row.reference == reference { return true }
                if payouts(ofRefund: refund).first(named: reference) != nil { return true }
            }
        }
        return false
    }
}
