package convert

import (
	"strings"

	"github.com/futago/futago/internal/futago"
)

const maxDepth = 16

// statement is a keyword of keepalived.conf with its arguments and its block. Whatever the
// conversion does not mark as used is reported.
type statement struct {
	line  int
	name  string
	args  []string
	block []*statement
	used  bool
}

// find marks and returns the statements of some names in the block.
func (s *statement) find(names ...string) (list []*statement) {
	for _, inner := range s.block {
		for _, name := range names {
			if inner.name == name {
				inner.used, list = true, append(list, inner)
			}
		}
	}
	return list
}

// last returns the statement that applies, or nil.
func (s *statement) last(names ...string) *statement {
	if list := s.find(names...); len(list) > 0 {
		return list[len(list)-1]
	}
	return nil
}

// arg returns "" for a missing argument or statement.
func (s *statement) arg(i int) string {
	if s == nil || i >= len(s.args) {
		return ""
	}
	return s.args[i]
}

func (s *statement) String() string {
	return strings.TrimSpace(s.name + " " + strings.Join(s.args, " "))
}

// token is a word, or a brace that is not quoted.
type token struct {
	text  string
	brace bool
}

// tokens splits a line. A comment starts with # or !, except within quotes.
func tokens(line string) (list []token) {
	for {
		line = strings.TrimLeft(line, " \t\r")
		if line == "" || line[0] == '#' || line[0] == '!' {
			return list
		}
		var word string
		switch end := strings.IndexAny(line, " \t\r{}#!"); {
		case line[0] == '"':
			word, line, _ = strings.Cut(line[1:], `"`)
		case end == 0:
			list, line = append(list, token{line[:1], true}), line[1:]
			continue
		case end < 0:
			word, line = line, ""
		default:
			word, line = line[:end], line[end:]
		}
		list = append(list, token{text: word})
	}
}

// parse returns a statement whose block is the file.
func parse(lines []string) (*statement, error) {
	open := []*statement{{}}
	invalid := func(line int, problem string) error {
		return futago.Errorf(futago.CodeInvalid, "line %d: %s", line, problem).WithAction("check the file with keepalived --config-test")
	}
	for i, line := range lines {
		var current *statement
		for _, t := range tokens(line) {
			parent := open[len(open)-1]
			switch {
			case !t.brace && current != nil:
				current.args = append(current.args, t.text)
			case !t.brace:
				current = &statement{line: i + 1, name: t.text}
				parent.block = append(parent.block, current)
			case t.text == "}" && len(open) == 1:
				return nil, invalid(i+1, "} closes no block")
			case t.text == "}":
				open, current = open[:len(open)-1], nil
			case len(parent.block) == 0:
				return nil, invalid(i+1, "{ follows no keyword")
			case len(open) > maxDepth:
				return nil, invalid(i+1, "blocks are nested too deeply")
			default: // its keyword may be on an earlier line
				open, current = append(open, parent.block[len(parent.block)-1]), nil
			}
		}
	}
	if len(open) > 1 {
		return nil, invalid(open[len(open)-1].line, "this block is not closed")
	}
	return open[0], nil
}
