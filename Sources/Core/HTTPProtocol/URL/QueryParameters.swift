// Parses the query of a URL into decoded `name=value` pairs.

/// A query parameter that can't be read.
package struct QueryError: Error, Hashable, Sendable {
    /// The parameter's name. If it could not be decoded, it is as sent.
    package let parameter: String
    package let reason: Reason

    package enum Reason: Hashable, Sendable {
        case coding(PercentCodingError)
        /// Given twice where only one value is expected.
        case repeated
        /// Unknown, but similar to a known one.
        case misspelt(known: String)
    }

    package init(parameter: String, reason: Reason) {
        self.parameter = parameter
        self.reason = reason
    }

    /// The error message, without the parameter's name: "is not UTF-8".
    package var message: String {
        switch reason {
        case .coding(.badEscape): "has a malformed percent escape"
        case .coding(.invalidUTF8): "is not UTF-8"
        case .coding(.nul): "contains a NUL character"
        case .repeated: "is given more than once"
        case .misspelt(let known): "is unknown; did you mean \"\(known)\"?"
        }
    }
}

/// The `name=value` pairs of a query, decoded, in order. A plus sign is a space. A name without `=`
/// has an empty value. Empty pairs (`a=1&&b=2`) are skipped.
package struct QueryParameters: Hashable, Sendable {
    package struct Parameter: Hashable, Sendable {
        package let name: String
        package let value: String
    }

    package let parameters: [Parameter]

    /// From a request's query as sent, or nil if there is none.
    /// - Parameter known: the names that the caller reads. Others are kept, but a name that is
    ///   similar to these is an error.
    package init(
        _ query: ArraySlice<UInt8>?, known: [StaticString] = []
    ) throws(QueryError) {
        var parameters: [Parameter] = []
        for pair in (query ?? []).split(separator: UInt8(ascii: "&")) {
            let parameter = try Parameter(pair)
            let name = parameter.name
            if !known.contains(where: { name.utf8.elementsEqual($0.utf8) }),
                let similar = similarName(to: name, among: known)
            {
                throw QueryError(parameter: name, reason: .misspelt(known: "\(similar)"))
            }
            parameters.append(parameter)
        }
        self.parameters = parameters
    }

    /// The value of the only parameter with this name, or nil.
    package func value(_ name: StaticString) throws(QueryError) -> String? {
        var found: String?
        for parameter in parameters where parameter.name.utf8.elementsEqual(name.utf8) {
            guard found == nil else {
                throw QueryError(parameter: parameter.name, reason: .repeated)
            }
            found = parameter.value
        }
        return found
    }
}

extension QueryParameters.Parameter {
    fileprivate init(_ pair: ArraySlice<UInt8>) throws(QueryError) {
        let mark = pair.firstIndex(of: ASCII.equals)
        let nameBytes = pair[..<(mark ?? pair.endIndex)]
        do throws(PercentCodingError) {
            name = try percentDecoded(nameBytes, .space)
            value =
                try mark.map { mark throws(PercentCodingError) in
                    try percentDecoded(pair[(mark + 1)...], .space)
                } ?? ""
        } catch {
            throw QueryError(
                parameter: String(decoding: nameBytes, as: UTF8.self), reason: .coding(error))
        }
    }
}
