import API
import SeatingPlans
import Testing

/// Files that aren't Unicode. Each text here shows a file's bytes as Latin-1.
struct EncodingTests {
    private func file(_ section: String) -> [UInt8] {
        "Section;Row;Seat\n\(section);A;1-2".unicodeScalars.map { UInt8($0.value) }
    }

    @Test(
        arguments: [
            // Windows-1250: Přízemí, Boční, Střed, Piętro, Łódź, Środek, Loża, Síť.
            "Pøízemí", "Boèní", "Støed", "Piêtro", "£ód\u{9F}", "\u{8C}rodek", "Lo¿a", "Sí\u{9D}",
            // Both: Hlediště, Gdańsk, Mała, Ulička.
            "Hledi\u{9A}tì", "Gdañsk", "Ma³a", "Ulièka",
            // ISO 8859-2: Środek, Lóže, Rząd, Široká, Žlutá.
            "¦rodek", "Ló¾e", "Rz±d", "©iroká", "®lutá",
            // Windows-1250 in Hungarian: Első, Nézőtér, Szűk.
            "Elsõ", "Nézõtér", "Szûk",
            // Партер in Windows-1251, and Süd and Ränge in code page 850.
            "Ïàðòåð", "S\u{81}d", "R\u{84}nge",
        ])
    func unsupportedEncodingsAreRefused(_ section: String) throws {
        let errors = errorMessages(file(section))
        try #require(errors.count == 1)
        #expect(errors[0].hasPrefix("line 2 ") && errors[0].contains("Windows-1250"))
        #expect(errors[0].contains("save it as UTF-8"))
    }

    @Test(
        arguments: [
            "Größe", "Première", "1ère catégorie", "Fenêtre", "Côté", "Niños", "Balcão", "Balcões",
            "Første", "Højre", "Række", "Caffè", "Più", "Nº 1", "1ª Plateia", "«Loge»", "Club®",
            "£25 seats", "Balkón", "Août", "Seção", "Scène", "Rõdu", "Voûte",
        ])
    func westernWordsAreRead(_ section: String) throws {
        #expect(try PlanFile(file(section)).plan.sections[0].id == section)
    }

    @Test(
        arguments: [
            "Première", "Ñ", "Mª", "Dª", "1.ºBalcão", "Maracanã", "Poète", "Ève", "Menù", "Søen",
            "Sjøen", "Røa", "¡Hola!", "¿qué?", "Rõdu", "Þjóðleikhúsið", "Experiência", "Viêt",
            // In Windows-1250, these are Sală, Dům, Plzeň and Dół.
            "Salã", "Dùm", "Plzeò", "Dó³",
        ])
    func aWordThatDependsOnTheEncodingIsShown(_ word: String) throws {
        #expect(try PlanFile(file(word)).notes.first?.contains("\"\(word)\"") == true)
    }

    @Test func replacementCharacterIsRefusedAsAnEncodingError() {
        #expect(errorMessages("Block,Row,Seat\nS\u{FFFD}d,A,1").first?.contains("encoding") == true)
    }
}
