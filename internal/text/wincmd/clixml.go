package wincmd

import (
	"bytes"
	"html"
	"strconv"
	"strings"
	"unicode/utf16"

	"github.com/futago/futago/internal/text/lazy"
)

const maxElement = 256 << 10

// clixml extracts the messages from PowerShell's serialised streams, and drops progress
// records. Other programs' text between the elements passes through.
type clixml struct {
	pending   []byte
	announced bool
	depth     int // of <Obj> elements
}

var (
	clixmlHeaders = []string{"#< CLIXML\r\n", "#< CLIXML\n"}
	clixmlMarks   = append([]string{"<Objs ", "</Objs>", "<Obj ", "</Obj>", `<S S="`}, clixmlHeaders...)
	clixmlEscapes = lazy.MustCompile(`(_x[0-9A-Fa-f]{4}_)+`)
)

func (c *clixml) next(p []byte, last bool) (out []byte) {
	rest := append(c.pending, p...)
	for len(rest) > 0 {
		text, n, partial := c.markup(rest)
		if partial && !last && len(rest) < maxElement {
			break
		}
		if n == 0 {
			n = bytes.IndexAny(rest[1:], "#<") + 1
			if n == 0 || partial {
				n = len(rest)
			}
			if c.depth == 0 {
				out = append(out, rest[:n]...)
			}
		}
		out, rest = append(out, text...), rest[n:]
	}
	c.pending = rest
	return out
}

// markup consumes the n bytes of CLIXML that b starts with, unless they are only partial.
func (c *clixml) markup(b []byte) (text string, n int, partial bool) {
	marks := clixmlHeaders
	if c.announced {
		marks = clixmlMarks
	}
	for _, mark := range marks {
		if k := min(len(b), len(mark)); string(b[:k]) != mark[:k] {
			continue
		}
		end := ">"
		switch mark[:2] {
		case "#<":
			end = "\n"
		case "<S":
			end = "</S>"
		}
		element, _, found := bytes.Cut(b, []byte(end))
		switch {
		case !found:
			return "", 0, true
		case mark == "<Obj " && !bytes.HasSuffix(element, []byte("/")):
			c.depth++
		case mark == "</Obj>":
			c.depth = max(0, c.depth-1)
		case end == "</S>":
			text = clixmlMessage(string(element[len(mark):]))
		case mark != "<Obj ":
			c.announced, c.depth = true, 0
		}
		return text, len(element) + len(end), false
	}
	return "", 0, false
}

func clixmlMessage(element string) string {
	stream, text, _ := strings.Cut(element, `">`)
	text = clixmlEscapes().ReplaceAllStringFunc(html.UnescapeString(text), func(run string) string {
		var units []uint16
		for ; run != ""; run = run[len("_x0000_"):] {
			unit, _ := strconv.ParseUint(run[2:6], 16, 16) // the pattern has checked it
			units = append(units, uint16(unit))
		}
		return string(utf16.Decode(units))
	})
	if strings.EqualFold(stream, "error") { // has its own line ends
		return text
	}
	return strings.ToUpper(stream) + ": " + text + "\r\n"
}
