package wincmd

import (
	"errors"
	"fmt"
	"strings"

	"github.com/futago/futago/internal/text/lazy"
)

// Reference stands for an environment variable in a stored command, until [Bind] replaces it.
// Quoting depends on the value, and a secret's value is only known on delivery.
func Reference(name string) string { return "{{" + name + "|windows}}" }

// options matches the start of PowerShell's arguments.
const options = `(?i)^(\s+[-/]\w+(\s+\w+)?)*?`

var (
	reference  = lazy.MustCompile(`\{\{(FUTAGO_VAR_\w+)\|windows\}\}`)
	references = lazy.MustCompile(`(?:\\*` + reference().String() + `)+`)

	powerShell    = lazy.MustCompile(`(?is)(?:^|[\s"\\/(@])(powershell|pwsh)(?:\.exe)?"?(\s.*)`)
	onlyOptions   = lazy.MustCompile(options + `\s*$`)
	fileOption    = lazy.MustCompile(options + `\s+[-/]f(ile?|i)?\s`)
	commandOption = lazy.MustCompile(options + `\s+[-/]c(om\w*|o)?\s`)
	executable    = lazy.MustCompile(`(?i)^\s*("[^"]*\.exe"|[^\s"]*\.exe|powershell|pwsh)\s`)
	// parsedTwice matches lines that make cmd.exe expand its own expansion.
	parsedTwice = lazy.MustCompile(`(?i)(^|[^|])\|([^|]|$)|(^|[\s&|(@\\"])(call|for|start|cmd(\.exe)?)[\s"/]`)
	quotes      = lazy.MustCompile(`\\*"+`)
)

// Bind replaces the references in a line for cmd.exe so that their values stay text.
// Values remain in env, to which Bind adds their escaped forms.
func Bind(line string, env map[string]string) (string, error) {
	if len(env) == 0 || !reference.MatchString(line) {
		return line, nil
	}
	b := binder{rest: line, env: env, twice: parsedTwice.MatchString(reference().ReplaceAllString(line, "x"))}
	for at := references().FindStringIndex(b.rest); at != nil && len(b.done) <= 4*maxLine; at = references().FindStringIndex(b.rest) {
		run := b.rest[at[0]:at[1]]
		b.done, b.rest = b.done+b.rest[:at[0]], b.rest[at[1]:]
		if err := b.insert(run); err != nil {
			name := strings.TrimPrefix(reference().FindStringSubmatch(run)[1], "FUTAGO_VAR_")
			return "", fmt.Errorf("variable %s cannot be inserted safely: %w; pass it to a PowerShell script with env", name, err)
		}
	}
	return b.done + b.rest, CheckLine(b.done+b.rest, env)
}

type binder struct {
	done, rest string
	env        map[string]string
	twice      bool
}

// position returns the unfinished command at the end of a line, and cmd.exe's state there.
func position(line string) (command string, quoted, escaped bool) {
	command = line
	for i, c := range line {
		switch {
		case escaped:
			escaped = false
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '^':
			escaped = true
		case c == '|', c == '&' && !strings.HasSuffix(line[:i], ">"):
			command = line[i+1:]
		}
	}
	return command, quoted, escaped
}

// insert takes adjacent references with the backslashes before them, which would otherwise
// escape a quote.
func (b *binder) insert(run string) error {
	value := reference().ReplaceAllStringFunc(run, func(r string) string { return b.env[reference().FindStringSubmatch(r)[1]] })
	command, quoted, escaped := position(b.done)
	switch code, isCode := powerShellCode(command); {
	case escaped:
		return errors.New("it follows ^")
	case isCode && !redirected(command):
		return b.insertCode(code, b.export(value))
	case strings.ContainsFunc(value, func(r rune) bool { return r < ' ' && r != '\t' }):
		return errors.New("cmd.exe cannot pass a line break or control character")
	case b.twice && strings.ContainsAny(value, "%^"):
		return errors.New("cmd.exe would interpret its % or ^ in a pipe, call, for, start or cmd")
	default:
		b.insertArgument(value, quoted, !b.twice && executable.MatchString(command))
	}
	return nil
}

var redirection = lazy.MustCompile(`[<>]\s*[^\s"<>]*("[^"]*)?$`)

// redirected reports whether a command ends in the file name of one of cmd.exe's redirections.
func redirected(command string) bool {
	at := redirection().FindStringIndex(command)
	if at == nil {
		return false
	}
	_, quoted, escaped := position(command[:at[0]])
	return !quoted && !escaped
}

func (b *binder) export(value string) string {
	for i := 1; ; i++ {
		name := fmt.Sprint("FUTAGO_ARG_", i)
		if _, taken := b.env[name]; !taken {
			b.env[name] = value
			return name
		}
	}
}

// insertArgument keeps the whole value within cmd.exe's quotes.
func (b *binder) insertArgument(value string, quoted, exe bool) {
	if !quoted { // join neighbouring quotes, because "" would be a literal one
		var joined bool
		if strings.HasSuffix(b.done, `"`) && !strings.HasSuffix(b.done, `^"`) {
			b.done = b.done[:len(b.done)-1]
		} else {
			b.done += `"`
		}
		b.rest, joined = strings.CutPrefix(b.rest, `"`)
		if !joined {
			b.rest = `"` + b.rest
		}
	}
	value = quotes().ReplaceAllStringFunc(value, func(run string) string {
		slashes, n := strings.TrimRight(run, `"`), strings.Count(run, `"`)
		if exe { // all argument parsers agree on this form, but a batch file's would lose count
			return slashes + slashes + `"` + strings.Repeat(`\^"`, n) + `"`
		}
		return slashes + slashes + strings.Repeat(`""`, n)
	})
	if strings.HasPrefix(strings.TrimLeft(b.rest, `\`), `"`) {
		value += value[len(strings.TrimRight(value, `\`)):]
	}
	if value != "" { // an empty variable does not exist, and would not be expanded
		b.done += "%" + b.export(value) + "%"
	}
}

// powerShellCode returns the end of a command if PowerShell will parse it as code.
func powerShellCode(command string) (code string, ok bool) {
	m := powerShell().FindStringSubmatch(command)
	if m == nil {
		return "", false
	}
	file, inline := fileOption().FindString(m[2]), commandOption().FindString(m[2])
	if file != "" {
		return m[2], inline != "" && len(inline) <= len(file)
	}
	// By default pwsh takes a file, and powershell takes code.
	first, _, _ := strings.Cut(strings.TrimSpace(m[2]), " ")
	return m[2], !strings.EqualFold(m[1], "pwsh") || strings.HasPrefix(first, "-") || strings.HasPrefix(first, "/")
}

var (
	// openString captures an unfinished single-quoted string. Only \" reaches PowerShell as a quote.
	openString = lazy.MustCompile("(?s)`.|" + `\\".*?(?:\\"|$)|((?:'[^']*')*'[^']*$)|(?:'[^']*')+`)
	stringRest = lazy.MustCompile(`^(?:[^']|'')*'`)
)

// insertCode lets PowerShell read the value from the environment, so no parser sees it.
func (b *binder) insertCode(code, name string) error {
	variable, open := "${env:"+name+"}", ""
	expandable := "" // an unfinished double-quoted string
	for _, m := range openString().FindAllStringSubmatch(code, -1) {
		open, expandable = m[1], ""
		if strings.HasPrefix(m[0], `\"`) && !strings.HasSuffix(m[0][2:], `\"`) {
			expandable = m[0]
		}
	}
	switch i := strings.LastIndex(expandable, "$("); {
	case i >= 0 && strings.Count(expandable[i:], "(") > strings.Count(expandable[i:], ")"):
		return errors.New("it is inside $( ) in a string")
	case open != "" && !beginsWord(strings.TrimSuffix(code, open)):
		return errors.New("its quotes begin inside a word, so put them around the whole word")
	case open+expandable == "" && beginsStatement(code):
		return errors.New("PowerShell would print it instead of running it, so write & before it or use -File")
	}
	if open != "" {
		end := stringRest().FindString(b.rest)
		b.done = strings.TrimSuffix(b.done, open) + "(" + open + "'+" + variable + "+'"
		b.rest = end + ")" + b.rest[len(end):]
		return nil
	}
	b.done += variable
	if strings.HasPrefix(b.rest, ".") || strings.HasPrefix(b.rest, "[") {
		b.done += "`" // not a member or an index
	}
	return nil
}

// beginsWord reports whether a parenthesis may replace a string after this code. In the middle
// of an argument, it would begin another one.
func beginsWord(code string) bool {
	code = strings.ReplaceAll(code, `"`, "")
	word := code[strings.LastIndexAny(code, " \t(,;|&[")+1:]
	switch {
	case word == "", word == "=", word == "+", strings.HasSuffix(word, "{"), word[0] == '-' && strings.HasSuffix(word, ":") && !strings.HasPrefix(word, "--"):
		return true
	case strings.HasSuffix(word, "+"):
		return strings.ContainsAny(word, "$')")
	}
	return strings.HasSuffix(word, "=") && (strings.HasPrefix(strings.TrimPrefix(word, "{"), "$") || strings.Contains(code, "@{") && word[0] != '-')
}

func beginsStatement(code string) bool {
	code = strings.ReplaceAll(code, `"`, "")
	option := commandOption().FindString(code)
	rest := strings.TrimSpace(code[len(option):])
	if words := strings.Fields(strings.ToLower(rest)); option == "" && len(words) > 0 && onlyOptions.MatchString(code) {
		last := len(words) - 1 // in -NoProfile echo, the last word is no option's value
		return strings.HasPrefix(words[last], "-no") || last > 0 && (strings.HasPrefix(words[last-1], "-e") || strings.HasPrefix(words[last-1], "-w"))
	}
	return rest == "" || strings.HasSuffix(rest, "&&") || strings.ContainsAny(rest[len(rest)-1:], ";|{")
}
