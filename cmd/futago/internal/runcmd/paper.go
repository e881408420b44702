package runcmd

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/futago"
)

// maxLine is how much of a line without an end is kept, in bytes. Then it is broken.
const maxLine = 4 << 10

// paper takes what runs have written, in such a way that it cannot steer the terminal. It
// is safe for concurrent use.
type paper struct {
	out, err io.Writer
	mu       sync.Mutex // held while something is written
	lost     error      // why it cannot be written on any more; guarded by mu
}

// torn returns why nobody reads the output any more, nil while somebody may.
func (p *paper) torn() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.lost
}

// Note writes a line beside the output.
func (p *paper) Note(format string, args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	fmt.Fprintf(p.err, format+"\n", args...)
}

// pen writes the output of one run: as it comes, or with a prefix whole lines alone, for
// others write on the same paper.
type pen struct {
	paper  *paper
	prefix string
	place  futago.OutputPlace
	rest   map[string][]byte // by stream: what is no whole line or character yet
	open   map[string]bool   // the last line that was written has no end

	charset func() string // of the node; may be nil
	// stored says that the output comes from a stored log, whose gaps were not kept.
	stored bool
}

func (p *paper) pen(prefix string) *pen {
	return &pen{paper: p, prefix: prefix, rest: map[string][]byte{}, open: map[string]bool{}}
}

// write writes what is new of a part, and says where something is missing before it.
func (p *pen) write(part futago.OutputPart) {
	p.paper.mu.Lock()
	defer p.paper.mu.Unlock()
	began := *p.place.Of(part.Stream) > 0
	if gap := p.place.Pass(&part); gap > 0 {
		p.close(part.Stream)
		why := "of earlier output were not kept"
		if began {
			why = "are omitted: the output was too fast"
		}
		if began && p.stored {
			why = "of output were not kept"
		}
		fmt.Fprintf(p.paper.err, "%s[%s %s]\n", p.prefix, cli.Size(gap), why)
	}
	if len(part.Data) == 0 {
		return
	}
	text := append(p.rest[part.Stream], part.Data...)
	n := p.complete(text)
	p.put(part.Stream, text[:n])
	p.rest[part.Stream] = slices.Clone(text[n:])
}

// end writes what has no end yet, and ends the line.
func (p *pen) end() {
	p.paper.mu.Lock()
	defer p.paper.mu.Unlock()
	p.close(futago.Stdout)
	p.close(futago.Stderr)
}

func (p *pen) close(stream string) {
	p.put(stream, bytes.TrimSuffix(p.rest[stream], []byte("\r")))
	if p.open[stream] {
		fmt.Fprintln(p.to(stream))
	}
	p.rest[stream], p.open[stream] = nil, false
}

func (p *pen) to(stream string) io.Writer {
	if stream == futago.Stderr {
		return p.paper.err
	}
	return p.paper.out
}

func (p *pen) put(stream string, b []byte) {
	if len(b) == 0 {
		return
	}
	text := legible(p.decode(b))
	if p.prefix != "" {
		text = strings.TrimSuffix(text, "\n")
		text = p.prefix + strings.ReplaceAll(text, "\n", "\n"+p.prefix) + "\n"
	}
	p.open[stream] = !strings.HasSuffix(text, "\n")
	if _, err := io.WriteString(p.to(stream), text); err != nil {
		p.paper.lost = err
	}
}

// legible is [printable] for a text of lines and columns.
func legible(text string) string {
	return strings.Map(func(r rune) rune {
		if r == '\n' || r == '\t' {
			return r
		}
		return cli.Visible(r)
	}, strings.ReplaceAll(text, "\r\n", "\n"))
}

// ready returns how much of a text can be written: whole lines, as long as these have an
// end, or else whole characters.
func ready(b []byte, lines bool) int {
	if end := bytes.LastIndexByte(b, '\n') + 1; lines && len(b)-end < maxLine {
		return end
	}
	n := len(b)
	if n > 0 && b[n-1] == '\r' { // perhaps half of an end
		return n - 1
	}
	for i := n - 1; i >= max(0, n-utf8.UTFMax); i-- {
		if utf8.RuneStart(b[i]) {
			if !utf8.FullRune(b[i:]) {
				return i
			}
			break
		}
	}
	return n
}
