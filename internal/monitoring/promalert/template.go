package promalert

import (
	"errors"
	"fmt"
	"math"
	"net"
	"net/netip"
	"regexp"
	"strings"
	"text/template"
	"text/template/parse"
	"unicode"

	"github.com/prometheus/common/helpers/templates"

	"github.com/futago/futago/internal/text/compiled"
)

const (
	// maxText limits the output of a template, and the arguments and result of each function.
	maxText    = 8 << 10
	maxPattern = 256
	variables  = "{{$labels := .Labels}}{{$value := .Value}}{{$externalLabels := .ExternalLabels}}{{$externalURL := .ExternalURL}}"
)

var errTooLong = fmt.Errorf("a text is longer than %d KiB", maxText>>10)

// Template is a label or annotation with Prometheus's template syntax. It has no query function,
// and its only loop is over $labels, so that its work is bounded.
type Template struct {
	text   string
	parsed *template.Template // nil for plain text
}

type templateData struct {
	Labels, ExternalLabels map[string]string
	ExternalURL            string
	Value                  float64
}

// ParseTemplate compiles a label or annotation.
func ParseTemplate(text string) (*Template, error) {
	if !strings.Contains(text, "{{") {
		return &Template{text: text}, nil
	}
	t, err := template.New("").Option("missingkey=zero").Funcs(functions).Parse(variables + text)
	if err != nil {
		return nil, errors.New(strings.Replace(err.Error(), "template: :", "line ", 1))
	}
	if len(t.Templates()) > 1 || !bounded(t.Root, false) {
		return nil, errors.New("the only loop allowed is range over $labels, not nested, and templates cannot call templates")
	}
	return &Template{text, t}, nil
}

// bounded reports whether the only loops are over the labels. Those cannot be replaced by a number.
func bounded(list *parse.ListNode, inLoop bool) bool {
	for i := 0; list != nil && i < len(list.Nodes); i++ {
		var branch *parse.BranchNode
		var pipe *parse.PipeNode
		loop := inLoop
		switch n := list.Nodes[i].(type) {
		case *parse.TemplateNode:
			return false
		case *parse.ActionNode:
			pipe = n.Pipe
		case *parse.IfNode:
			branch, pipe = &n.BranchNode, n.Pipe
		case *parse.WithNode:
			branch, pipe = &n.BranchNode, n.Pipe
		case *parse.RangeNode:
			if over := n.Pipe.Cmds[0].String(); inLoop || len(n.Pipe.Cmds) > 1 || over != "$labels" && over != ".Labels" {
				return false
			}
			branch, pipe, loop = &n.BranchNode, n.Pipe, true
		}
		if pipe != nil && pipe.String() != "$labels := .Labels" && setsLabels.MatchString(pipe.String()) {
			return false
		}
		if branch != nil && (!bounded(branch.List, loop) || !bounded(branch.ElseList, loop)) {
			return false
		}
	}
	return true
}

var setsLabels = regexp.MustCompile(`\$labels(, \$\w*)? :?= `)

// expand reports an error in the text, as Prometheus does, because the alert must still be sent.
func (t *Template) expand(data templateData) string {
	if t.parsed == nil {
		return t.text
	}
	var out limitedText
	if err := t.parsed.Execute(&out, data); err != nil {
		return fmt.Sprintf("<error expanding template: %.200s>", err)
	}
	return out.String()
}

type limitedText struct{ strings.Builder }

func (w *limitedText) Write(p []byte) (int, error) {
	if w.Len()+len(p) > maxText {
		return 0, errTooLong
	}
	return w.Builder.Write(p)
}

var functions = template.FuncMap{
	"humanize":           func(v any) (string, error) { return humanize(v, 1000, "k M G T P E Z Y", "m u n p f a z y") },
	"humanize1024":       func(v any) (string, error) { return humanize(v, 1024, "ki Mi Gi Ti Pi Ei Zi Yi", "") },
	"humanizeDuration":   templates.HumanizeDuration,
	"humanizeTimestamp":  templates.HumanizeTimestamp,
	"humanizePercentage": humanizePercentage,
	"toUpper":            strings.ToUpper,
	"toLower":            strings.ToLower,
	"title":              title,
	"stripPort":          stripPort,
	"stripDomain":        stripDomain,
	"match":              match,
	"reReplaceAll":       replaceAll,

	"print": limited(fmt.Sprint), "println": limited(fmt.Sprintln), "printf": printf,
	"html": limited(template.HTMLEscaper), "js": limited(template.JSEscaper), "urlquery": limited(template.URLQueryEscaper),
}

// limited keeps a function from doubling a text until memory runs out.
func limited(f func(...any) string) func(...any) (string, error) {
	return func(args ...any) (string, error) {
		if len(args) > 20 {
			return "", errors.New("it has more than 20 arguments")
		}
		if s := f(args...); len(s) <= maxText {
			return s, nil
		}
		return "", errTooLong
	}
}

// wideVerb finds a width or precision from an argument, or one of three digits.
var wideVerb = regexp.MustCompile(`%[^a-zA-Z%]*([1-9]\d\d|\*)`)

func printf(format string, args ...any) (string, error) {
	if strings.Count(format, "%") > 40 || wideVerb.MatchString(format) {
		return "", errTooLong
	}
	return limited(func(args ...any) string { return fmt.Sprintf(format, args...) })(args...)
}

func humanize(number any, step float64, large, small string) (string, error) {
	v, err := templates.ConvertToFloat(number)
	prefix := ""
	for p := range strings.FieldsSeq(large) {
		if math.Abs(v) >= step && !math.IsInf(v, 0) {
			v, prefix = v/step, p
		}
	}
	for p := range strings.FieldsSeq(small) {
		if math.Abs(v) < 1 && v != 0 {
			v, prefix = v*step, p
		}
	}
	return fmt.Sprintf("%.4g%s", v, prefix), err
}

func humanizePercentage(number any) (string, error) {
	v, err := templates.ConvertToFloat(number)
	return fmt.Sprintf("%.4g%%", v*100), err
}

func title(s string) string {
	inWord := false
	return strings.Map(func(r rune) rune {
		if !inWord {
			r = unicode.ToTitle(r)
		}
		inWord = unicode.IsLetter(r) || unicode.IsDigit(r) || r == '_' || r == '\''
		return r
	}, s)
}

func stripPort(s string) string {
	if host, _, err := net.SplitHostPort(s); err == nil {
		return host
	}
	return s
}

func stripDomain(s string) string {
	host, port, err := net.SplitHostPort(s)
	if err != nil {
		host = s
	}
	if _, err := netip.ParseAddr(host); err == nil {
		return s
	}
	host, _, _ = strings.Cut(host, ".")
	if port != "" {
		return net.JoinHostPort(host, port)
	}
	return host
}

// pattern compiles a short expression for a short text.
func pattern(expression, text string) (*regexp.Regexp, error) {
	if len(expression) > maxPattern || len(text) > maxText/8 {
		return nil, fmt.Errorf("a pattern may have %d bytes, and its text %d", maxPattern, maxText/8)
	}
	if err := compiled.Check(expression); err != nil {
		return nil, err
	}
	return regexp.Compile(expression)
}

func match(expression, text string) (bool, error) {
	re, err := pattern(expression, text)
	return err == nil && re.MatchString(text), err
}

func replaceAll(expression, replacement, text string) (string, error) {
	re, err := pattern(expression, text)
	if err != nil {
		return "", err
	}
	if len(replacement) <= maxPattern {
		if s := re.ReplaceAllString(text, replacement); len(s) <= maxText {
			return s, nil
		}
	}
	return "", errTooLong
}
