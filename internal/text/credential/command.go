package credential

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
)

var (
	// commandName is the beginning of --name=VALUE or NAME=VALUE. A name in lower case must begin a
	// statement, because the arguments of many programs have that form.
	commandName = lazy.MustCompile(`(?m)(?:\s--?([A-Za-z][\w.-]*)|^--([A-Za-z][\w.-]*)|(?:^|[\s;&|('"])([A-Z][A-Z0-9_]*)|(?:^|[;&|(]|\bexport)\s*([A-Za-z_]\w*))=`)
	// commandValue is a word that a shell takes literally.
	commandValue = lazy.MustCompile("^(?:'([^'\\n]+)'|\"([^\"$`\\n]+)\"|([^\\s'\"$`;&|()<>\\\\]+))(?:$|[\\s;&|)]|['\"](?:$|[\\s;&|)]))")
	// commandQuery is a parameter of a URL, and the others are headers of a request.
	commandQuery         = lazy.MustCompile(`[?&]([\w.-]+)=([\w*][\w.~+/=%*:@!,-]*)`)
	commandAuthorization = lazy.MustCompile(`(?i)\b(authorization): *(?:bearer|basic|token|apikey|splunk) +([\w*][\w.~+/=*:|-]*)`)
	commandHeader        = lazy.MustCompile(`(?:^|(?:-H|--header)[ =]*['"]?)(\w+-[\w-]+): *([\w*][\w.~+/=*:-]*)(?:$|['"])`)
	// reference begins a value that names a file, a variable or a switch.
	reference = lazy.MustCompile(`(?i)^(?:[/~@%!]|\.+/|(?:file|env|fd):|stdin$)`)
)

// InCommand returns the passwords that a command line or script has literally, in order.
func InCommand(text string) (list []Span) {
	if strings.Contains(text, "=") {
		for _, m := range commandName().FindAllStringSubmatchIndex(text, -1) {
			start, end := firstGroup(m)
			name := text[start:end]
			if name == "secret" || name == "secret-id" || !futago.IsCredentialName(name) { // these options name a stored one
				continue
			}
			if s, found := literalAt(text, m[1], name); found {
				list = append(list, s)
			}
		}
	}
	if strings.Contains(text, "?") {
		list = append(list, literalPairs(commandQuery, text)...)
	}
	if strings.Contains(text, ":") {
		list = slices.Concat(list, literalPairs(commandAuthorization, text), literalPairs(commandHeader, text))
	}
	if strings.Contains(text, "://") {
		expands := func(s Span) bool { return strings.ContainsAny(text[s.Start:s.End], "$`") }
		list = append(list, slices.DeleteFunc(unescapedPasswords(text), expands)...)
	}
	list = append(list, inOptions(text)...)
	return disjoint(slices.DeleteFunc(list, func(s Span) bool { return isNoPassword(text[s.Start:s.End]) }))
}

func isNoPassword(value string) bool {
	return futago.IsSetting(value) || strings.Contains(value, "{{") || reference().MatchString(value)
}

// literalAt returns the word that begins at an offset, without its quotes. It reports false if a shell would expand that word.
func literalAt(text string, offset int, name string) (_ Span, found bool) {
	value := commandValue().FindStringSubmatchIndex(text[offset:])
	if value == nil {
		return Span{}, false
	}
	start, end := firstGroup(value)
	return Span{name, offset + start, offset + end}, true
}

// literalPairs returns the values with the name of a credential, except those that an expansion continues.
func literalPairs(re lazy.Regexp, text string) []Span {
	return slices.DeleteFunc(pairs(re, text, futago.IsCredentialName), func(s Span) bool {
		return s.End < len(text) && strings.IndexByte("$`{", text[s.End]) >= 0
	})
}

// firstGroup returns the place of the first group that has matched.
func firstGroup(m []int) (start, end int) {
	i := 2 + slices.IndexFunc(m[2:], func(at int) bool { return at >= 0 })
	return m[i], m[i+1]
}

// CutAssignments moves the passwords that a command begins with, as in PGPASSWORD=x pg_dump, into variables.
func CutAssignments(command string) (rest string, env map[string]string) {
	env = map[string]string{}
	for {
		spans := InCommand(command)
		if len(spans) == 0 {
			return command, env
		}
		s := spans[0]
		before := strings.TrimRight(command[:s.Start], `'"`)
		quotes := s.Start - len(before)
		after := command[s.End+quotes:]
		isLeading := strings.TrimSpace(before) == s.Name+"=" && strings.HasPrefix(after, " ")
		after = strings.TrimLeft(after, " ")
		if !isLeading || after == "" || strings.ContainsAny(after[:1], ";&|") {
			return command, env
		}
		env[s.Name], command = command[s.Start:s.End], after
	}
}
