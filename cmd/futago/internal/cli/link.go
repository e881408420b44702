package cli

import (
	"text/tabwriter"

	"github.com/futago/futago/internal/site/display"
)

func PrintLink(t *tabwriter.Writer, l display.Link) {
	for _, address := range l.URLs {
		Row(t, address)
	}
	if len(l.URLs) == 0 {
		Row(t, l.Path)
	}
}
