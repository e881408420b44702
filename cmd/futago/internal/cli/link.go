package cli

import (
	"github.com/futago/futago/internal/site/display"
	"github.com/futago/futago/internal/text/aligned"
)

func PrintLink(t *aligned.Writer, l display.Link) {
	for _, address := range l.URLs {
		Row(t, address)
	}
	if len(l.URLs) == 0 {
		Row(t, l.Path)
	}
}
