import SystemIO

// Tab completion for bash, zsh and fish. The shell's script passes the typed words to the program's
// hidden command `__complete`, as with `gh` and `kubectl`. The answer has a line `NAME:SUMMARY` for
// each candidate, or is `:file` or `:folder` if the shell should complete a path.

extension CommandTree {
    package static let completionRequest = "__complete"

    /// - Parameter words: those after the program's name. The last one is being typed.
    func completions(of words: [String]) -> [String] {
        let typed = Array(words.dropLast())
        let word = words.last ?? ""
        let path = typed.first == "help" ? Array(typed.dropFirst()) : typed
        guard let first = path.first else {
            let options = ["--help:print the help", "--version:print the version"]
            let others = typed.isEmpty ? [] : topics.map { "\($0.name):\($0.summary)" }
            let all = word.hasPrefix("-") ? options : commands.map(\.candidate) + others
            return all.filter { $0.hasPrefix(word) }
        }
        guard let command = commands.first(where: { $0.name == first }) else { return [] }
        let (verb, rest) = command.verb(in: Array(path.dropFirst()))
        let isAfterHelp = path != typed
        if isAfterHelp {
            return (verb ?? command).verbs.map(\.candidate).filter { $0.hasPrefix(word) }
        }
        return (verb ?? command).completions(of: word, after: rest)
    }
}

extension Subcommand {
    fileprivate var candidate: String { "\(name):\(summary)" }

    fileprivate func completions(of word: String, after typed: [String]) -> [String] {
        // In front of a verb, only the options that all verbs have are sure to be accepted.
        let shared = verbs.first?.options.filter { option in
            verbs.allSatisfy { $0.parameters.contains { $0.name == option.name } }
        }
        let options = action == nil ? shared ?? [] : self.options
        let valued = (options + parameters + verbs.flatMap(\.parameters)).filter {
            $0.placeholder != nil
        }
        // Count the positional arguments. `pending` is an option whose value comes next.
        var pending = Parameter?.none
        var wordCount = 0
        var areOptionsOver = false
        for argument in typed where pending.take() == nil {
            if areOptionsOver || !argument.hasPrefix("-") || argument == "-" {
                wordCount += 1
            } else {
                areOptionsOver = argument == "--"
                pending = valued.first { $0.name == argument }
            }
        }
        if let pending { return pending.completions(of: word) }
        let isOption = word.hasPrefix("-") && !areOptionsOver
        if isOption, let equals = word.firstIndex(of: "=") {
            let option = valued.first { $0.name == String(word[..<equals]) }
            return option?.completions(of: String(word[equals...].dropFirst())) ?? []
        }
        if !isOption, wordCount == 0, !verbs.isEmpty {
            return verbs.map(\.candidate).filter { $0.hasPrefix(word) }
        }
        let next =
            positionals.dropFirst(wordCount).first ?? positionals.last { $0.label.contains("…") }
        if !isOption, let next { return next.completions(of: word) }
        guard !areOptionsOver else { return [] }
        return (options + [.option("--help", "print the help")])
            .compactMap { option -> String? in
                guard let name = option.name, option.isRepeatable || !typed.contains(name)
                else { return nil }
                let firstSentence = option.help.split(separator: ". ").first ?? ""
                return "\(name):\(firstSentence)"
            }
            .filter { $0.hasPrefix(word) }
    }

    static func completion(of program: String) -> Subcommand {
        Subcommand(
            "completion", "print the script with which a shell completes commands",
            description: "The package installs these scripts for you.",
            parameters: [
                .positional("SHELL", "your shell").choices(Shell.allCases.map(\.rawValue))
            ],
            examples: ["\(program) completion fish > ~/.config/fish/completions/\(program).fish"]
        ) { arguments in
            guard let shell = Shell(rawValue: arguments.positionals[0]) else {
                throw UsageError("SHELL must be bash, zsh or fish")
            }
            writeToStandardOutput(shell.script(for: program) + "\n")
            return ExitCode.success
        }
    }
}

extension Parameter {
    fileprivate func completions(of word: String) -> [String] {
        switch kind {
        case .text: []
        case .file: [":file"]
        case .folder: [":folder"]
        case .choice(let values): values.filter { $0.hasPrefix(word) }
        }
    }
}

private enum Shell: String, CaseIterable {
    case bash, zsh, fish

    func script(for program: String) -> String {
        let function = "_" + program.replacing("-", with: "_")
        let request = CommandTree.completionRequest
        return switch self {
        case .bash:
            #"""
            \#(function)() {
                local line=${COMP_LINE-${COMP_WORDS[*]}} word words=() kind=-f
                # Bash splits words at = and :, so join the pieces that no blank separates.
                for word in "${COMP_WORDS[@]:0:COMP_CWORD+1}"; do
                    [[ ${#words[@]} -gt 0 && $line != [[:blank:]]* ]] || words+=('')
                    words[-1]+=$word line=${line#*"$word"}
                done
                mapfile -t COMPREPLY < <("${words[0]/#\~/$HOME}" \#(request) "${words[@]:1}")
                case ${COMPREPLY[0]-} in
                    :file) ;;
                    :folder) kind=-d ;;
                    *) COMPREPLY=("${COMPREPLY[@]%%:*}"); return ;;
                esac
                compopt -o filenames 2>/dev/null
                mapfile -t COMPREPLY < <(compgen "$kind" -- "${word#=}")
            }
            complete -F \#(function) \#(program)
            """#
        case .zsh:
            #"""
            #compdef \#(program)
            _\#(program)() {
                local -a typed=("${(@Q)words[2,CURRENT-1]}" "$PREFIX")
                local -a lines=(${(f)"$(${~words[1]} \#(request) "${typed[@]}")"})
                compset -P 1 '--*='
                case $lines[1] in
                    :file) _files ;;
                    :folder) _path_files -/ ;;
                    *) _describe \#(program) lines ;;
                esac
            }
            if [[ $funcstack[1] == _\#(program) ]]; then _\#(program) "$@"
            else compdef _\#(program) \#(program); fi
            """#
        case .fish:
            #"""
            function _\#(function)
                set -l words (commandline -opc)
                set -l word (commandline -ct)
                set -l option (string match -r -- '^--[^=]*=' $word)
                set -l value (string replace -r -- '^--[^=]*=' '' "$word")
                set -l program (string replace -r -- '^~' $HOME $words[1])
                for line in ($program \#(request) $words[2..] "$word")
                    switch $line
                        case :file; __fish_complete_path "$value"
                        case :folder; __fish_complete_directories "$value"
                        case '*'; string replace -- : \t $line
                    end
                end | string replace -r -- '^' "$option"
            end
            complete -c \#(program) -f -a '(_\#(function))'
            """#
        }
    }
}
