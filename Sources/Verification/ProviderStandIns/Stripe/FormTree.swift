package import HTTPProtocol

/// Form-encoded parameters as Stripe reads them: `metadata[order]=7` is a member of an object,
/// `types[]=card` (or `types[0]=card`) an element of an array. Every leaf is a string.
package struct FormTree: Hashable, Sendable {
    /// Always an object.
    package let value: JSONValue

    private static let countMax = 1_000
    private static let depthMax = 16

    /// Parses a body or a query. Nil means no parameters.
    package init(_ text: ArraySlice<UInt8>?) throws(FormError) {
        var tree = JSONValue.object([])
        let pairs: [QueryParameters.Parameter]
        do throws(QueryError) {
            pairs = try QueryParameters(text).parameters
        } catch {
            throw FormError(parameter: error.parameter, reason: error.message)
        }
        guard pairs.count <= Self.countMax else {
            throw FormError(parameter: pairs[Self.countMax].name, reason: "is one too many")
        }
        for pair in pairs {
            guard let path = Self.path(pair.name) else {
                throw FormError(parameter: pair.name, reason: "has brackets that don't match")
            }
            guard path.count <= Self.depthMax else {
                throw FormError(parameter: pair.name, reason: "is nested too deeply")
            }
            guard let next = Self.insert(pair.value, at: path, in: tree) else {
                throw FormError(parameter: pair.name, reason: "contradicts another one")
            }
            tree = next
        }
        value = tree
    }

    /// Splits `a[b][]` into `a`, `b` and an empty string.
    private static func path(_ name: String) -> ArraySlice<String>? {
        guard let bracket = name.firstIndex(of: "[") else { return [name] }
        guard name.last == "]", bracket != name.startIndex else { return nil }
        let inner = name[bracket...].dropFirst().dropLast()
        let parts = inner.split(separator: "][", omittingEmptySubsequences: false).map(String.init)
        guard parts.allSatisfy({ !$0.contains("[") && !$0.contains("]") }) else { return nil }
        return ([String(name[..<bracket])] + parts)[...]
    }

    /// Returns the tree with the leaf added, or nil if it conflicts with an existing value.
    private static func insert(
        _ leaf: String, at path: ArraySlice<String>, in tree: JSONValue?
    ) -> JSONValue? {
        guard let key = path.first else { return tree == nil ? .string(leaf) : nil }
        if key.isEmpty {
            var elements: [JSONValue] = []
            if let tree {
                guard case .array(let present) = tree else { return nil }
                elements = present
            }
            guard let element = insert(leaf, at: path.dropFirst(), in: nil) else { return nil }
            return .array(elements + [element])
        }
        var members: [JSONValue.Member] = []
        if let tree {
            guard case .object(let present) = tree else { return nil }
            members = present
        }
        let index = members.firstIndex { $0.key == key }
        let former = index.map { members[$0].value }
        guard let value = insert(leaf, at: path.dropFirst(), in: former) else { return nil }
        if let index {
            members[index] = JSONValue.Member(key, value)
        } else {
            members.append(JSONValue.Member(key, value))
        }
        return .object(members)
    }
}

/// A parameter that can't be read.
package struct FormError: Error, Hashable, Sendable {
    package let parameter: String
    /// Completes the sentence "the parameter …".
    package let reason: String
}

extension JSONValue {
    /// The elements of a form array in either notation, or nil for any other value.
    package var formElements: [JSONValue]? {
        switch self {
        case .array(let elements): return elements
        case .object(let members):
            let isNumbered = members.enumerated().allSatisfy { $0.element.key == "\($0.offset)" }
            return isNumbered && !members.isEmpty ? members.map(\.value) : nil
        case .string, .integer, .number, .boolean, .null: return nil
        }
    }
}
