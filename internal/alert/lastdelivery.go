package alert

import (
	"context"
	"slices"
	"strings"

	"github.com/futago/futago/internal/replica/record"
)

// Limits of the search for each channel's last message.
const (
	searchedMessages = 10_000
	messagesPerScan  = 250
)

// Delivered reports for some channels whether their last finished message reached all its recipients.
// It leaves out a channel that has none among the site's newest messages.
func Delivered(ctx context.Context, r record.Reader, channels []string) (map[string]bool, error) {
	delivered := map[string]bool{}
	within := record.Range{Descending: true, Limit: messagesPerScan}
	for read := 0; read < searchedMessages && len(delivered) < len(channels); read += messagesPerScan {
		list, err := Sent.Scan(ctx, r, within)
		if err != nil || len(list) == 0 {
			return delivered, err
		}
		for i := range list {
			d := &list[i]
			_, known := delivered[d.Channel]
			if !known && d.testsChannel() && slices.Contains(channels, d.Channel) {
				delivered[d.Channel] = d.Error == "" && !d.Partial
			}
		}
		within.Before = DocName(list[len(list)-1].Number)
	}
	return delivered, nil
}

// testsChannel reports whether a finished message was neither split nor wholly skipped.
func (d *Delivery) testsChannel() bool {
	acted := slices.ContainsFunc(d.Parts, func(part string) bool { return !strings.HasPrefix(part, skippedPart) })
	return d.Split == nil && (acted || len(d.Parts) == 0 || d.Error != "")
}
