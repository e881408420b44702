package hinemos

import (
	"regexp"
	"regexp/syntax"
	"strings"
	"sync"
)

// lazily keeps a pattern's memory out of the processes that import nothing.
func lazily(pattern string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
}

var (
	variableSyntax = lazily(`#\[[\w.@:-]+\]`)
	// javaToken is quoted text, an escape or a character.
	javaToken = lazily(`(?s)\\Q.*?(\\E|$)|\\u[[:xdigit:]]{4}|\\[pP]\{\w+\}|\\.|&&|.`)
)

// substitute replaces each #[NAME].
func substitute(text string, value func(name string) string) string {
	return variableSyntax().ReplaceAllStringFunc(text, func(ref string) string { return value(ref[2 : len(ref)-1]) })
}

// classMembers returns the members of a Java class that RE2 lacks, or extends beyond ASCII. Otherwise it returns "".
func classMembers(token string) string {
	if token == `\h` {
		return `\t\x{180e}\p{Zs}`
	}
	escape, name, _ := strings.Cut(strings.TrimSuffix(token, "}"), "{")
	switch name {
	case "Alnum", "Alpha", "Blank", "Cntrl", "Digit", "Graph", "Lower", "Print", "Punct", "Space", "Upper", "XDigit":
		switch escape {
		case `\p`:
			return "[:" + strings.ToLower(name) + ":]"
		case `\P`:
			return "[:^" + strings.ToLower(name) + ":]"
		}
	}
	return ""
}

// regex translates a Java expression. It refuses what RE2 lacks, and what RE2 would read differently.
func (c *converter) regex(java string) string {
	inClass := false
	out := javaToken().ReplaceAllStringFunc(java, func(t string) string {
		switch {
		case inClass && (t == "[" || t == "&&"), t == `\v`:
			c.fail("the pattern %q has a character class that RE2 lacks", java)
		case t == "[", t == "]":
			inClass = t == "["
		case classMembers(t) != "" && inClass:
			return classMembers(t)
		case classMembers(t) != "":
			return "[" + classMembers(t) + "]"
		case strings.HasPrefix(t, `\Q`):
			return regexp.QuoteMeta(strings.TrimSuffix(t[2:], `\E`))
		case strings.HasPrefix(t, `\u`):
			return `\x{` + t[2:] + "}"
		}
		return t
	})
	if _, err := syntax.Parse(out, syntax.Perl); err != nil {
		c.fail("the pattern %q is not valid in RE2, which has no look-around or back-references, and lacks some other Java syntax", java)
	}
	return out
}

// ignoresCase returns the flag for a pattern. Hinemos's caseSensitivityFlg means the opposite of its name.
func ignoresCase(e *element) string {
	if e.flag("caseSensitivityFlg") {
		return "i"
	}
	return ""
}

func (c *converter) whole(java, flags string) string {
	return "(?s" + flags + ":^(?:" + c.regex(java) + ")$)"
}

// outermost returns the position of the first token outside groups and classes, or -1.
func outermost(java, token string) int {
	depth, inClass := 0, false
	for _, at := range javaToken().FindAllStringIndex(java, -1) {
		switch t := java[at[0]:at[1]]; {
		case inClass, t == "[":
			inClass = t != "]"
		case t == token && depth == 0:
			return at[0]
		case t == "(":
			depth++
		case t == ")":
			depth--
		}
	}
	return -1
}

// wholeExcept is whole, and turns leading negative look-aheads into a second pattern.
func (c *converter) wholeExcept(java, flags string) (pattern, exclude string) {
	for outermost(java, "|") < 0 {
		rest, found := strings.CutPrefix(strings.TrimPrefix(java, "^"), "(?!")
		end := outermost(rest, ")")
		if !found || end < 0 {
			break
		}
		java, exclude = rest[end+1:], join("|", exclude, "(?s"+flags+":^(?:"+c.regex(rest[:end])+"))")
	}
	return c.whole(java, flags), exclude
}

// glob translates the pattern of a file name.
func (c *converter) glob(java string) string {
	re, err := syntax.Parse(c.regex(java), syntax.Perl|syntax.DotNL)
	if !c.ok(err) {
		return ""
	}
	wider := false
	var convert func(re *syntax.Regexp) string
	convert = func(re *syntax.Regexp) (out string) {
		switch re.Op {
		case syntax.OpLiteral:
			out = string(re.Rune)
			if re.Flags&syntax.FoldCase != 0 {
				out = strings.ToLower(out)
			}
		case syntax.OpAnyChar, syntax.OpCharClass:
			out, wider = "?", wider || re.Op == syntax.OpCharClass
		case syntax.OpConcat, syntax.OpCapture:
			for _, sub := range re.Sub {
				out += convert(sub)
			}
		case syntax.OpStar, syntax.OpPlus, syntax.OpQuest:
			if re.Op == syntax.OpPlus {
				out = convert(re.Sub[0])
			}
			out, wider = out+"*", wider || re.Op == syntax.OpQuest || re.Sub[0].Op != syntax.OpAnyChar
		case syntax.OpBeginText, syntax.OpEndText, syntax.OpEmptyMatch:
		default:
			c.fail("the file name %q cannot be written with * and ?", java)
		}
		return out
	}
	out := convert(re.Simplify())
	if wider {
		c.approximate("the file name %s becomes %s, which matches more files", java, out)
	}
	c.approximate("the file name must now match in upper and lower case")
	return out
}

func joinPath(directory, name string) string {
	if strings.Contains(directory, `\`) {
		return strings.TrimRight(directory, `\`) + `\` + name
	}
	return strings.TrimRight(directory, "/") + "/" + name
}

// shellText replaces each #[NAME] of a command with a reference to an environment variable,
// which stays one word whatever quotes surround it.
func shellText(command string, environment func(name string) string) string {
	var out strings.Builder
	quote, from := byte(0), 0
	for _, at := range variableSyntax().FindAllStringIndex(command, -1) {
		for i := from; i < at[0]; i++ {
			switch b := command[i]; {
			case b == '\\' && quote != '\'':
				i++
			case b == quote:
				quote = 0
			case quote == 0 && (b == '"' || b == '\''):
				quote = b
			}
		}
		around := map[byte][2]string{0: {`"`, `"`}, '\'': {`'"`, `"'`}}[quote]
		out.WriteString(command[from:at[0]] + around[0] + "${" + environment(command[at[0]+2:at[1]-1]) + "}" + around[1])
		from = at[1]
	}
	return out.String() + command[from:]
}
