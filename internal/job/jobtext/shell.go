// Package jobtext prepares the variables in a unit's texts before a session is proposed, so
// that apply needs neither a shell parser nor time zones.
package jobtext

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
)

// A variable is parsed as its piece's number between two private-use characters.
const mark = "\uE000"

var placeholder = lazy.MustCompile(`(\\*)(\$?)` + mark + `(\d+)` + mark)

// maxBrackets bounds the parser's recursion.
const maxBrackets = 10_000

// compile rewrites a command so that each {{NAME}} stands for the name of an environment
// variable, with the quoting that its place needs. Values never become part of a command.
// It returns "" for a command without variables, or one that is not for sh or bash.
func compile(command string, isNumber func(variable string) bool) (string, error) {
	pieces, text := futago.ParseJobText(command), strings.Builder{}
	for i, p := range pieces {
		text.WriteString(cmp.Or(p.Literal, mark+strconv.Itoa(i)+mark))
	}
	if text.String() == command {
		return "", nil
	}
	if strings.Contains(command, mark) || strings.Count(command, "(")+strings.Count(command, "{") > maxBrackets {
		return "", errors.New("the command has too many brackets, or the character U+E000")
	}
	file := parse(text.String())
	if file == nil {
		return "", nil
	}
	places, out := placesIn(file), strings.Builder{}
	for i, p := range pieces {
		switch {
		case p.Variable == "":
			out.WriteString(p.Literal)
		case p.Raw:
			out.WriteString("{{" + p.Variable + "|raw}}")
		default:
			form, err := places[i].form(isNumber(p.Variable))
			if err != nil {
				return "", fmt.Errorf("{{%s}} cannot be inserted safely %w", p.Variable, err)
			}
			out.WriteString(strings.Replace(form, "V", "${{{"+p.Variable+"}}}", 1))
		}
	}
	return out.String(), nil
}

func parse(text string) *syntax.File {
	for _, language := range []syntax.LangVariant{syntax.LangBash, syntax.LangPOSIX} {
		if f, err := syntax.NewParser(syntax.Variant(language), syntax.KeepComments(true)).Parse(strings.NewReader(text), ""); err == nil {
			return f
		}
	}
	return nil
}

// place is where a variable stands.
type place struct {
	path              []syntax.Node // from the file down
	backslash, dollar bool          // an unescaped one is right before it
}

func placesIn(file *syntax.File) map[int]place {
	places := map[int]place{}
	var path []syntax.Node
	syntax.Walk(file, func(n syntax.Node) bool {
		text := ""
		switch n := n.(type) {
		case nil:
			path = path[:len(path)-1]
			return true
		case *syntax.Lit:
			text = n.Value
			if previous := before(path[len(path)-1], n); previous == "$" { // the parser makes it a part of its own
				text = previous + text
			}
		case *syntax.SglQuoted:
			text = n.Value
		case *syntax.Comment:
			text = n.Text
		}
		path = append(path, n)
		for _, m := range placeholder().FindAllStringSubmatch(text, -1) {
			i, _ := strconv.Atoi(m[3])
			escaped, dollar := len(m[1])%2 == 1, m[2] != ""
			places[i] = place{slices.Clone(path), escaped && !dollar, dollar && !escaped}
		}
		return true
	})
	return places
}

// before returns the literal that precedes a part of a word.
func before(parent syntax.Node, part syntax.WordPart) string {
	var parts []syntax.WordPart
	switch p := parent.(type) {
	case *syntax.Word:
		parts = p.Parts
	case *syntax.DblQuoted:
		parts = p.Parts
	}
	if i := slices.Index(parts, part); i > 0 {
		if l, ok := parts[i-1].(*syntax.Lit); ok {
			return l.Value
		}
	}
	return ""
}

// surroundings is what the innermost command does with a place.
type surroundings struct{ arithmetic, expansion, backquotes, document, literal bool }

func (p place) surroundings() (s surroundings) {
	for i, n := range p.path {
		switch n := n.(type) {
		case *syntax.CmdSubst:
			s = surroundings{backquotes: s.backquotes || n.Backquotes}
		case *syntax.ArithmExp, *syntax.ArithmCmd, *syntax.LetClause, *syntax.CStyleLoop:
			s.arithmetic = true
		case *syntax.BinaryTest:
			s.arithmetic = s.arithmetic || slices.Contains([]string{"-eq", "-ne", "-lt", "-le", "-gt", "-ge"}, n.Op.String())
		case *syntax.Assign:
			s.arithmetic = s.arithmetic || n.Index == p.path[i+1]
		case *syntax.ArrayElem:
			s.arithmetic = s.arithmetic || n.Index == p.path[i+1]
		case *syntax.ParamExp:
			s.expansion, s.arithmetic = true, s.arithmetic || n.Slice != nil || n.Index == p.path[i+1]
		case *syntax.Redirect:
			s.document = n.Op == syntax.Hdoc || n.Op == syntax.DashHdoc
			if s.document {
				s.literal = n.Word == p.path[i+1] || n.Word.Lit() == "" || strings.Contains(n.Word.Lit(), `\`)
			}
		}
	}
	return s
}

// form returns the text for the place, with V for the expansion of the variable.
func (p place) form(number bool) (string, error) {
	if p.path == nil {
		return "", errors.New("at this place")
	}
	s := p.surroundings()
	single, _ := p.path[len(p.path)-1].(*syntax.SglQuoted)
	_, comment := p.path[len(p.path)-1].(*syntax.Comment)
	_, double := p.path[len(p.path)-2].(*syntax.DblQuoted)
	form := `"V"`
	switch {
	case comment:
		return "V", nil
	case s.literal:
		return "", errors.New("in a here-document with a quoted delimiter")
	case s.arithmetic && !number:
		return "", errors.New("in arithmetic, unless it is asked for as a number")
	case s.document && s.expansion, single != nil && (single.Dollar || s.expansion):
		return "", errors.New("in this quoting, which shells read differently")
	case single != nil:
		return `'"V"'`, nil
	case p.dollar, p.backslash && s.backquotes:
		return "", errors.New(`right after $ or \`)
	case double || s.document || s.arithmetic:
		form = "V"
	}
	if p.backslash { // as in "C:\{{DIR}}"
		form = `\` + form
	}
	return form, nil
}
