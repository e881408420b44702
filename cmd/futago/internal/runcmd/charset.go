package runcmd

import (
	"net/url"
	"slices"
	"sync"
	"unicode/utf8"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/charset"
)

// RunPen returns a writer that displays a run's output in its node's character set.
func RunPen(e *cli.Env, out *paper, run, prefix string) *pen {
	p := out.pen(prefix)
	p.charset = sync.OnceValue(func() string { return CharsetOf(e, run) })
	return p
}

// CharsetOf returns the character set that a run's node declares, or "".
func CharsetOf(e *cli.Env, run string) string {
	c, err := e.Client()
	if err != nil {
		return ""
	}
	defer c.Close()
	_, id := futago.CutRunName(run)
	var node futago.Node
	_ = c.Get(e.Ctx, cli.NodesPath+"/"+url.PathEscape(string(id)), nil, &node) // without the node, it is detected
	return charset.OfNode(node.Variables)
}

// converts reports whether b needs the node's character set. UTF-8 output costs no request.
func (p *pen) converts(b []byte) bool {
	return p.charset != nil && !utf8.Valid(b)
}

func (p *pen) decode(b []byte) string {
	if !p.converts(b) {
		return string(b)
	}
	return charset.Document(b, p.charset())
}

// complete returns how much of b can be written without splitting a character.
func (p *pen) complete(b []byte) int {
	n := ready(b, p.prefix != "")
	if !p.converts(b[:n]) {
		return n
	}
	for i, c := range slices.Backward(b[:n]) {
		if c < 0x40 { // never part of a multi-byte character
			return i + 1
		}
	}
	if n < maxLine {
		return 0
	}
	return n
}
