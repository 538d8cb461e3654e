import Testing

@testable import API

private let tag = #"<script type="module" src="/pages/buyer/app.js"></script>"#

private func joined(_ files: [String: String]) -> JoinedPage? {
    JoinedPage(at: "index") { $0 == "index" ? tag : files[$0] }
}

@Test func modulesAreJoinedOnceAndAfterWhatTheyImport() {
    let page = joined([
        "buyer/app.js": """
        import { one as first } from "../common/numbers.js";
        import {
          sum,
        } from "./sum.js";
        await import(`./strings.${sum(first)}.js`);
        """,
        "buyer/sum.js": """
        import { two } from "../common/numbers.js";
        export function sum(other) { return two + other; }
        """,
        "common/numbers.js": "export const one = 1, two = 2;",
        "buyer/unused.js": "never()",
    ])
    let expected = """
        <script type="module">const $exports = {};
        { // common/numbers.js
        const one = 1, two = 2;
        $exports["common/numbers.js"] = { one, two };
        }
        { // buyer/sum.js
        const { two } = $exports["common/numbers.js"];
        function sum(other) { return two + other; }
        $exports["buyer/sum.js"] = { sum };
        }
        { // buyer/app.js
        const { one: first } = $exports["common/numbers.js"];
        const { sum } = $exports["buyer/sum.js"];
        await import(`/pages/buyer/./strings.${sum(first)}.js`);
        $exports["buyer/app.js"] = {  };
        }
        </script>
        """
    #expect(page?.html == expected)
}

@Test func onlyIndentationAndCommentsThatFillWholeLinesAreLeftOut() {
    let code = """
        /** @type {A} */ (a).start(); /* soon */
        go("https://example.org"); // now

        """
    let comments = "  // One.\n/** Two. */\n  /**\n   * Three.\n   */\n"
    #expect(
        joined(["buyer/app.js": comments + "  " + code])?.html.contains("app.js\n\(code)") == true)
}

/// The page is then slow, but it works.
@Test(arguments: [
    #"import { a } from "./missing.js";"#, #"import { a } from "./app.js";"#,
    #"import * as all from "./other.js";"#, #"import other from "./other.js";"#,
    "export let changing = 1;", "export default 1;", "export { a };", "import {",
    #"write("</script>");"#, "a(); // <!--", "start();\r\n",
])
func aScriptThatCannotBeJoinedKeepsItsTag(_ source: String) {
    let page = joined(["buyer/app.js": source, "buyer/other.js": "export const a = 1;"])
    #expect(page?.html == tag && page?.hashes == [:])
}

@Test func theBuyersPolicyAllowsExactlyWhatThePageContains() throws {
    let files = [
        "buyer/index.html": """
          <script src="/pages/buyer/first.js"></script>
          <link rel="stylesheet" href="/pages/buyer/style.css">
        """,
        "buyer/first.js": "alert('Hello, world.');", "buyer/style.css": "",
    ]
    let client = Client()
    let pages = WebPages(files.map { ($0, Array($1.utf8)) }, client.configuration)
    func get(_ path: String) throws -> Received {
        try Client.receive(pages.response(to: client.incoming("GET", path)))
    }
    let page = try get("/")
    #expect(page.body == "<script>alert('Hello, world.');</script>\n<style></style>")
    let sources =
        "script-src 'self' 'sha256-qznLcsROx4GACP2dm0UCKCzCG+HiZ1guq6ZZDob/Tng='; "
        + "style-src 'self' 'sha256-47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU='; "
    #expect(page["content-security-policy"]?.contains(sources) == true)
    let file = try get("/pages/buyer/first.js")
    #expect(file.body == files["buyer/first.js"])
    #expect(file["content-security-policy"]?.contains("sha256") == false)
}
