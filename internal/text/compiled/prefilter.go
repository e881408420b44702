package compiled

import (
	"slices"
	"strings"
)

const (
	// Up to maxFolded texts of an event that are longer than longText are scanned for literals first.
	maxFolded, longText = 8, 512
	// maxOutlined bounds the bytes that outlines read for one event, because they cost no steps.
	maxOutlined = 256 << 20
)

// prefilter holds the quick tests of one event.
type prefilter struct {
	folded   map[string]string
	outlined int64 // bytes
}

// rulesOut reports whether a quick test shows that the text has no match.
func (e *prefilter) rulesOut(p *Pattern, text string) bool {
	if p.excludes(text) || e.lacksLiteral(p, text) {
		return true
	}
	e.outlined += int64(len(text))
	return e.outlined <= maxOutlined && p.outline().rulesOut(text)
}

func (e *prefilter) lacksLiteral(p *Pattern, text string) bool {
	if len(text) <= longText || len(p.literals()) == 0 {
		return false
	}
	folded, known := e.folded[text]
	if !known {
		if len(e.folded) == maxFolded {
			return false
		} else if e.folded == nil {
			e.folded = map[string]string{}
		}
		folded = string(AppendFolded(make([]byte, 0, len(text)), text))
		e.folded[text] = folded
	}
	return slices.ContainsFunc(p.literals(), func(s string) bool { return !strings.Contains(folded, s) })
}
