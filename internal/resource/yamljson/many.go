package yamljson

import (
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/errplace"
	"github.com/futago/futago/internal/text/shorten"
)

const (
	// An error lists maxListed mistakes, each in up to maxListedBytes.
	maxListed      = 20
	maxListedBytes = 500
	// maxMistakeBytes bounds the text of all mistakes, because aliases can repeat a long one.
	maxMistakeBytes = 64 << 20
)

// mistakes has the first mistake of each object in a file's lists.
type mistakes struct {
	first        []error
	count, bytes int
}

// note records a mistake, and reports whether to look for more.
func (m *mistakes) note(err error) bool {
	m.count++
	m.bytes += len(err.Error())
	if len(m.first) < maxListed {
		m.first = append(m.first, err)
	}
	return m.bytes <= maxMistakeBytes
}

// err returns one error for all mistakes, which has the line of the first.
func (m *mistakes) err() error {
	switch m.count {
	case 0:
		return nil
	case 1:
		return m.first[0]
	}
	texts := make([]string, len(m.first))
	for i, err := range m.first {
		texts[i] = shorten.Marked(err.Error(), maxListedBytes)
	}
	refusal := futago.Errorf(futago.CodeInvalid, "the file has %d mistakes, and these are the first: %s", m.count, strings.Join(texts, "; "))
	return refusal.Wrap(errplace.Line{Number: errplace.LineOf(m.first[0])})
}
