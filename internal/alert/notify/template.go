package notify

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"text/template"
	"text/template/parse"
	"time"
	"unicode"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/resource/tzdata/zone"
	"github.com/futago/futago/internal/text/lazy"
	"github.com/futago/futago/internal/text/shorten"
)

const (
	maxRendered = 1 << 20
	maxSubject  = 400
	maxTemplate = 64 << 10
	// maxComputed limits the results of all function calls in one rendering, which variables can keep.
	maxComputed = 8 << 20
)

// letter is a message ready for a transport, and the data of templates.
type letter struct {
	alert.Message
	// Alert is the worst of the message's alerts.
	Alert         alert.Notice
	Subject, Text string
	channel       *Channel
	sender        *Sender
	writer        *letterWriter
}

func (c *Channel) compose(m alert.Message) (*letter, error) {
	l := &letter{Message: m, Alert: m.Alerts[0], channel: c}
	// The default templates start with the headline; a user's own see the worst alert first.
	list := l.language().translated(m.Alerts)
	view := func(own string) *letter {
		v, i := *l, headline(list)
		v.Alert, v.Alerts = list[0], list
		if own == "" {
			v.Alerts = l.reworded(slices.Concat(list[i:i+1], list[:i], list[i+1:]))
			v.Alert = v.Alerts[0]
		}
		return &v
	}
	subject, err := view(c.Subject).render("subject", cmp.Or(c.Subject, l.language().subject))
	if err != nil {
		return nil, err
	}
	l.Subject = cut(oneLine(subject), maxSubject)
	l.Text, err = view(c.Text).render("text", cmp.Or(c.Text, l.language().text))
	return l, err
}

// headline chooses the alert for the default subject from a list that starts with the worst.
// The subject must not say ACKNOWLEDGED or OVER while another problem is open, or OK unless everything has recovered.
func headline(list []alert.Notice) int {
	open := func(n alert.Notice) bool { return n.Priority.Rank() > 0 && !n.Over() }
	for _, heads := range []func(alert.Notice) bool{
		func(n alert.Notice) bool { return open(n) && n.Reason != alert.Acknowledged },
		open,
		func(n alert.Notice) bool { return n.Label() != alert.OK },
	} {
		i := slices.IndexFunc(list, heads)
		if i >= 0 {
			return i
		}
	}
	return 0
}

func (l *letter) language() language {
	if l.channel == nil {
		return languages["en"]
	}
	return languages[cmp.Or(l.channel.Language, "en")]
}

func (l *letter) zone() *time.Location {
	if l.channel != nil && l.channel.TimeZone != "" {
		if z, err := zone.Load(l.channel.TimeZone); err == nil {
			return z
		}
	}
	return time.Local
}

const maxArguments = 20

var (
	errTooLarge = errors.New("more than 20 arguments, or a result over 16 KiB")
	errTooMuch  = errors.New("the results of its functions exceed 8 MiB together")
)

// templateFuncs returns the functions for one rendering. They keep a template from doubling
// or collecting strings until memory runs out.
func templateFuncs() template.FuncMap {
	computed := 0
	bounded := func(f func(...any) string) func(...any) (string, error) {
		return func(args ...any) (string, error) {
			if len(args) > maxArguments {
				return "", errTooLarge
			}
			s := f(args...)
			computed += len(s)
			if len(s) > 16<<10 {
				return "", errTooLarge
			} else if computed > maxComputed {
				return "", errTooMuch
			}
			return s, nil
		}
	}
	return template.FuncMap{
		"upper": func(p alert.Priority) string { return strings.ToUpper(string(p)) },

		"line":  bounded(func(args ...any) string { return oneLine(fmt.Sprint(args...)) }),
		"print": bounded(fmt.Sprint), "println": bounded(fmt.Sprintln),
		"html": bounded(template.HTMLEscaper), "js": bounded(template.JSEscaper), "urlquery": bounded(template.URLQueryEscaper),
		"printf": func(format string, args ...any) (string, error) {
			if strings.Count(format, "%") > maxArguments || pads(format, args) {
				return "", errTooLarge
			}
			return bounded(func(args ...any) string { return fmt.Sprintf(format, args...) })(args...)
		},
	}
}

// wideVerb finds a width or precision from an argument, or one of four digits.
var wideVerb = lazy.MustCompile(`%[^a-zA-Z%]*([1-9]\d{3}|\*)`)

// pads reports whether a format may pad each field of a struct or list widely.
func pads(format string, args []any) bool {
	return wideVerb.MatchString(format) && slices.ContainsFunc(args, func(arg any) bool {
		kind := reflect.ValueOf(arg).Kind()
		return kind >= reflect.Array && kind != reflect.String
	})
}

func (l *letter) render(name, text string) (string, error) {
	in, words := l.zone(), l.language()
	t, err := template.New(name).Option("missingkey=zero").Funcs(templateFuncs()).Funcs(template.FuncMap{
		"time": func(t time.Time) string { return t.In(in).Format("2006-01-02 15:04:05 MST") }, "duration": words.duration, "word": words.word,
		"span": words.span, "brief": l.brief, "statement": words.facts.In(in).Statement,
		"local": func(t time.Time) time.Time { return t.In(in) },
	}).Parse(text)
	if err != nil {
		return "", err
	}
	if n := unbounded(t.Root, false); n != nil {
		where, _ := t.ErrorContext(n)
		return "", fmt.Errorf("template: %s: the only loop allowed is range .Alerts, not nested, and templates cannot call templates", where)
	}
	out := capped{room: maxRendered}
	if err := t.Execute(&out, l); err != nil {
		return "", err
	}
	if out.room < 0 {
		return "", errors.New("template: " + name + ": the result is larger than 1 MiB")
	}
	return string(out.data), nil
}

// unbounded returns a node that could make a template run without end.
func unbounded(list *parse.ListNode, inLoop bool) (found parse.Node) {
	for i := 0; list != nil && found == nil && i < len(list.Nodes); i++ {
		var branch parse.BranchNode
		switch n := list.Nodes[i].(type) {
		case *parse.TemplateNode:
			return n
		case *parse.IfNode:
			branch = n.BranchNode
		case *parse.WithNode:
			branch = n.BranchNode
		case *parse.RangeNode:
			branch = n.BranchNode
			if inLoop || len(n.Pipe.Cmds) != 1 || strings.TrimPrefix(n.Pipe.Cmds[0].String(), "$") != ".Alerts" {
				return n
			}
		}
		found = cmp.Or(unbounded(branch.List, inLoop || branch.NodeType == parse.NodeRange), unbounded(branch.ElseList, inLoop))
	}
	return found
}

// capped keeps the start of what is written to it. Its room is negative after an overflow.
type capped struct {
	data []byte
	room int
}

func (c *capped) Write(p []byte) (int, error) {
	c.data = append(c.data, p[:max(0, min(len(p), c.room))]...)
	c.room -= len(p)
	return len(p), nil
}

// oneLine replaces line breaks and other control characters with spaces.
func oneLine(s string) string {
	return strings.Join(strings.FieldsFunc(s, unicode.IsControl), " ")
}

// cut shortens s to at most limit bytes of valid UTF-8.
func cut(s string, limit int) string {
	if len(s) <= limit {
		return s
	}
	return shorten.To(s, limit-len("…")) + "…"
}
