package console

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"hash/crc32"
	"html/template"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/futago/futago/internal/event/trapview"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/site/timeline"
)

// funcs are what the templates call.
var funcs = template.FuncMap{
	"visible":    func(s string) template.HTML { return visible(s, maxField) },
	"line":       func(s string) template.HTML { return visible(s, maxLine) },
	"tagged":     func(t futago.Trap) string { return trapview.Line(&t) },
	"logMonitor": func(t futago.Trap) string { return trapview.LogMonitor(&t) },
	"refused":    func(t futago.Trap) bool { return trapview.Refused(&t) },
	"plain":      plain,
	"prose":      prose,
	"verdict":    verdict,
	"limit":      limitText,
	"oneLine":    oneLine,
	"raw":        raw,
	"more":       func(b []byte) int { return max(0, len(b)-maxRaw) },
	"iso":        func(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) },
	"clock":      func(t time.Time) string { return t.UTC().Format("15:04:05.000") },
	"stamp":      func(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05.000") },
	"brief":      func(t time.Time) string { return t.UTC().Format(time.TimeOnly) },
	"second":     func(t time.Time) string { return t.UTC().Format(time.DateTime) },
	"size":       size,
	"signed":     func(d futago.Duration) string { return fmt.Sprintf("%+.1f ms", float64(d.D().Microseconds())/1000) },
	"kinds":      func() []string { return []string{"syslog", "snmptrap", "customtrap", "internal"} },
	"severities": func() []string {
		return []string{"emerg", "alert", "crit", "err", "warning", "notice", "info", "debug"}
	},
	"platforms": func() []string { return []string{"linux", "windows", "network", "other"} },
	"managers":  func() []futago.MemberID { return []futago.MemberID{futago.MemberA, futago.MemberB} },
	"group":     group,
	"lines":     lines,
	"reading":   reading,
	"metric":    metricLabel,
	"asset":     assetURL,
	"icon":      icon,
	"quantity":  quantity,

	"t":            markTimes, // see japaneseText
	"state":        func(s any) string { return fmt.Sprint(s) },
	"duration":     func(text string) string { return text },
	"say":          func(text string, _ *futago.Fact) string { return markTimes(text) },
	"text":         marking(fact.English, (*fact.Language).Text),
	"statement":    marking(fact.English, (*fact.Language).Statement),
	"problem":      problemIn(fact.English),
	"background":   backgroundIn(fact.English),
	"actor":        func(name string) string { return name },
	"dict":         dict,
	"plus":         func(a, b int) int { return a + b },
	"less":         func(a, b int) int { return a - b },
	"newKey":       rand.Text,
	"took":         took,
	"offset":       offset,
	"output":       outputOf,
	"phase":        lookOfPhase,
	"priority":     priorityLook,
	"command":      commandOf,
	"measured":     measured,
	"causeOf":      causeOf,
	"serviceAfter": serviceAfter,
	"startedBy":    batch.StartedBy,

	"scheduleWords": scheduleWords,
	"hashOf":        hashOf,
	"diffLook":      diffLook,
	"diffOf":        timeline.Diff,
	"withoutHeader": withoutHeader,
}

// dict gives a template more than one value.
func dict(pairs ...any) map[string]any {
	m := make(map[string]any, len(pairs)/2)
	for i := 0; i+1 < len(pairs); i += 2 {
		m[fmt.Sprint(pairs[i])] = pairs[i+1]
	}
	return m
}

// offset is how wrong a clock is.
func offset(d futago.Duration) string {
	if d.D().Abs() < time.Second {
		return fmt.Sprintf("%+d ms", d.D().Milliseconds())
	}
	sign := "+"
	if d < 0 {
		sign = "−"
	}
	return sign + span(d.D().Abs())
}

// commandOf is a command in one line.
func commandOf(o futago.RunOrder) string {
	if o.Script == "" {
		return o.Command
	}
	return strings.TrimSpace(o.Command + " script")
}

// output is what a run has written to one stream.
type output struct {
	Name string
	Size uint64
	Cut  bool // only the end of it is here
	Text template.HTML
	// Terminal is the text in base64, for terminal.js, which also shows live output.
	Terminal string
}

func outputOf(name string, o futago.Output) output {
	return output{Name: name, Size: o.Size, Cut: uint64(len(o.Tail)) < o.Size}.with(string(o.Tail))
}

func (o output) with(text string) output {
	o.Text, o.Terminal = lines(text), base64.StdEncoding.EncodeToString([]byte(text))
	return o
}

// hashOf gives an element an ID that changes with its content.
func hashOf(text string) uint32 { return crc32.ChecksumIEEE([]byte(text)) }

// lines shows text with the lines and tabs that its writer meant, and marks the rest.
func lines(s string) template.HTML {
	var out strings.Builder
	for {
		i := strings.IndexAny(s, "\n\t")
		if i < 0 {
			break
		}
		if i > 0 {
			out.WriteString(string(visible(s[:i], i)))
		}
		out.WriteByte(s[i])
		s = s[i+1:]
	}
	if s != "" {
		out.WriteString(string(visible(s, len(s))))
	}
	return template.HTML(out.String()) //nolint:gosec // made of visible's results
}

// How much of a sender's text a page shows, in bytes.
const (
	maxLine  = 400
	maxField = 4 << 10
	maxRaw   = 16 << 10
)

// visible makes text from a sender harmless and readable: HTML is escaped, and
// whatever has no picture of its own, or changes how its neighbours look
// (control characters, bidirectional overrides, invisible ones, bytes that are
// no UTF-8), is shown as a mark. The result is cut at limit bytes of input.
func visible(s string, limit int) template.HTML {
	if s == "" {
		return ""
	}
	var b strings.Builder
	b.WriteString("<bdi>")
	plain, end := 0, len(s) // what is between is written as it is
	for i := 0; i < len(s); {
		if i >= limit {
			end = i
			break
		}
		r, n := utf8.DecodeRuneInString(s[i:])
		m := mark(r)
		broken := r == utf8.RuneError && n == 1
		if m != "" || broken {
			b.WriteString(template.HTMLEscapeString(s[plain:i]))
			plain = i + n
		}
		switch {
		case broken:
			fmt.Fprintf(&b, `<span class="ctl">\x%02x</span>`, s[i])
		case m != "":
			fmt.Fprintf(&b, `<span class="ctl" title="U+%04X">%s</span>`, r, m)
		}
		i += n
	}
	b.WriteString(template.HTMLEscapeString(s[plain:end]))
	if end < len(s) {
		b.WriteString("…")
	}
	b.WriteString("</bdi>")
	return template.HTML(b.String()) //nolint:gosec // every part is escaped above
}

// plain is visible for attributes, which hold no elements.
func plain(s string) string {
	var b strings.Builder
	for _, r := range s[:min(len(s), maxLine)] {
		if m := mark(r); m != "" {
			b.WriteString("‹" + m + "›")
			continue
		}
		b.WriteRune(r)
	}
	return b.String()
}

// typed is what a reader filled in, without what cannot be seen in a field.
func typed(s string) string { return strings.TrimSpace(clean(s)) }

// clean is the text without all that a field of a form cannot show.
func clean(s string) string {
	return strings.Map(func(r rune) rune {
		if mark(r) != "" {
			return -1
		}
		return r
	}, s)
}

// controls are the names of the C0 characters (ISO/IEC 6429), in order.
var controls = [...]string{
	"NUL", "SOH", "STX", "ETX", "EOT", "ENQ", "ACK", "BEL", "BS", "TAB", "LF", "VT", "FF", "CR", "SO", "SI",
	"DLE", "DC1", "DC2", "DC3", "DC4", "NAK", "SYN", "ETB", "CAN", "EM", "SUB", "ESC", "FS", "GS", "RS", "US",
}

// mark is what stands for a character that must not take effect, "" for others.
func mark(r rune) string {
	switch {
	case r >= 0 && int(r) < len(controls):
		return controls[r]
	case r < 0x7f:
		return ""
	case r == 0x7f:
		return "DEL"
	case unicode.Is(unicode.Variation_Selector, r), !unicode.IsPrint(r) && !unicode.Is(unicode.Zs, r):
		return fmt.Sprintf("U+%04X", r) // control, format, private use, not assigned
	}
	return ""
}

// raw shows bytes as they arrived; what is no UTF-8 as \xNN, and each line of
// the sender on a line of its own.
func raw(b []byte) template.HTML {
	s := string(b[:min(len(b), maxRaw)])
	var out strings.Builder
	for i, line := range strings.SplitAfter(s, "\n") {
		if i > 0 {
			out.WriteString("\n")
		}
		out.WriteString(string(visible(line, maxRaw)))
	}
	return template.HTML(out.String()) //nolint:gosec // made of visible's results
}

// size is a number of bytes for people.
func size(v any) string {
	var n float64
	switch x := v.(type) {
	case int64:
		n = float64(x)
	case uint64:
		n = float64(x)
	}
	for _, u := range []string{"B", "KiB", "MiB", "GiB"} {
		if n < 1024 {
			if u == "B" {
				return fmt.Sprintf("%.0f B", n)
			}
			return fmt.Sprintf("%.1f %s", n, u)
		}
		n /= 1024
	}
	return fmt.Sprintf("%.1f TiB", n)
}

// group writes a whole number with narrow spaces between thousands.
func group(n any) string {
	s := fmt.Sprint(n)
	for i := len(s) - 3; i > 0; i -= 3 {
		s = s[:i] + "\u202f" + s[i:]
	}
	return s
}
