package yamljson

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/errplace"
	"github.com/futago/futago/internal/text/lazy"
)

const quoteIt = "put the value in quotes"

// parse returns the documents of a file. JSON has its own parser, because the YAML library
// rejects some of its escapes.
func parse(text string) (docs []*yaml.Node, _ error) {
	if err := Measure([]byte(text)).Check(); err != nil {
		return nil, err
	}
	if docs, ok := parseJSON(text); ok {
		return docs, nil
	}
	s := source{marks: marksOf(text), aliased: map[*yaml.Node]bool{}}
	for d := yaml.NewDecoder(strings.NewReader(text)); ; {
		var n yaml.Node
		if err := d.Decode(&n); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, syntaxError(text, strings.TrimPrefix(err.Error(), "yaml: "))
		}
		if n.Kind == yaml.DocumentNode && !isNull(n.Content[0]) {
			docs = append(docs, n.Content[0])
		}
	}
	s.findAliases(docs)
	return docs, s.check(docs)
}

var unknownAnchor = lazy.MustCompile(`^unknown anchor '(.*)'`)

func syntaxError(text, message string) error {
	if m := unknownAnchor().FindStringSubmatch(message); m != nil {
		before, _, _ := strings.Cut(text, "*"+m[1])
		message = fmt.Sprintf("line %d: %s", 1+strings.Count(before, "\n"), message)
	} else if !strings.HasPrefix(message, "line ") && !strings.Contains(message, "control characters") {
		message = "line 1: " + message // the library omits the number of the first line
	}
	var line errplace.Line
	_, _ = fmt.Sscanf(message, "line %d:", &line.Number) // the library gives the number only in its text, if at all
	e := futago.Errorf(futago.CodeInvalid, "the file is not valid YAML or JSON: %s", message).Wrap(line)
	if strings.Contains(message, "escape") || strings.Contains(message, "hexdecimal") {
		return e.WithAction("put a value with backslashes in single quotes")
	}
	return e.WithAction(`indent with spaces, and %s if it starts with * & ! %% @ { [ or contains ": "`, quoteIt)
}

// source finds text that YAML syntax has silently taken out of a value.
type source struct {
	// marks has the rest of the file at each place where a suspect character stands.
	marks   map[[2]int]string
	aliased map[*yaml.Node]bool
}

func marksOf(text string) map[[2]int]string {
	marks, line, column := map[[2]int]string{}, 1, 0
	for i, r := range text {
		column++
		switch rest := text[i:]; {
		case strings.ContainsRune("\n\r\u0085\u2028\u2029", r):
			line, column = line+1, 0
		case r == '!', strings.HasPrefix(rest, " #"), r == '"' && windowsPath.MatchString(rest):
			marks[[2]int{line, column}] = rest
		}
	}
	return marks
}

var (
	windowsPath = lazy.MustCompile(`^"[A-Za-z]:\\[A-Za-z0-9_]{2}`)
	standardTag = lazy.MustCompile(`^!!(str|int|float|bool|null|map|seq|merge|timestamp)\s`)
	hashedWord  = lazy.MustCompile(`^ #[^\s#]`)
	hashedDigit = lazy.MustCompile(`^ #\d`)
)

func (s source) findAliases(nodes []*yaml.Node) {
	for _, n := range nodes {
		s.aliased[n.Alias] = true
		s.findAliases(n.Content)
	}
}

func (s source) check(nodes []*yaml.Node) error {
	for _, n := range nodes {
		start, plain := s.marks[[2]int{n.Line, n.Column}], n.Kind == yaml.ScalarNode && n.Style == 0
		after := s.marks[[2]int{n.Line, n.Column + len([]rune(n.Value))}]
		switch {
		case strings.HasPrefix(start, "!") && !standardTag.MatchString(start), n.Style&yaml.TaggedStyle != 0 && !standardTag.MatchString(n.ShortTag()+" "):
			return wrong(n, "YAML takes a leading ! for a tag").WithAction("put it in quotes")
		case plain && n.Anchor != "" && !s.aliased[n]:
			return wrong(n, "YAML takes &%s for an anchor, and nothing refers to it", n.Anchor).WithAction(quoteIt)
		case strings.HasPrefix(start, `"`):
			return wrong(n, "in double quotes, a backslash starts an escape").WithAction("put the path in single quotes")
		case plain && after != "" && cutByComment(n.Value, after):
			return wrong(n, "YAML takes # for a comment, which leaves %q", n.Value).WithAction("%s, or put two spaces before a comment", quoteIt)
		}
		if err := s.check(n.Content); err != nil {
			return err
		}
	}
	return nil
}

// cutByComment recognises values like #ops, Rack #3 and echo "a # b".
func cutByComment(value, after string) bool {
	openQuote := strings.Count(value, `"`)%2 == 1 || strings.Contains(value, " '") && strings.Count(value, "'")%2 == 1
	return value == "" && hashedWord.MatchString(after) || hashedDigit.MatchString(after) || openQuote
}

// parseJSON parses a series of JSON objects or arrays.
func parseJSON(text string) (docs []*yaml.Node, ok bool) {
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	stack, line, counted := []*yaml.Node{{}}, 1, int64(0)
	for len(stack) < maxNesting {
		token, err := d.Token()
		if err != nil {
			return stack[0].Content, errors.Is(err, io.EOF) && len(stack) == 1
		}
		line, counted = line+strings.Count(text[counted:d.InputOffset()], "\n"), d.InputOffset()
		n, parent := &yaml.Node{Kind: yaml.ScalarNode, Line: line}, stack[len(stack)-1]
		switch token {
		case json.Delim('}'), json.Delim(']'):
			stack = stack[:len(stack)-1]
			continue
		case json.Delim('{'):
			n.Kind, stack = yaml.MappingNode, append(stack, n)
		case json.Delim('['):
			n.Kind, stack = yaml.SequenceNode, append(stack, n)
		case nil:
			n.Tag, n.Value, n.Style = "!!null", "null", yaml.TaggedStyle
		default:
			n.Value = fmt.Sprint(token)
			if token == n.Value {
				n.Tag, n.Style = "!!str", yaml.DoubleQuotedStyle
			}
		}
		if len(stack) == 1 {
			break
		}
		parent.Content = append(parent.Content, n)
	}
	return nil, false
}

const maxNesting = 1000
