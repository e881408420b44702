package amapi

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"io"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
)

// groupKey names the open alerts of one name and receiver.
type groupKey struct {
	Labels struct {
		Name string `json:"alertname"`
	} `json:"labels"`
	Receiver Receiver `json:"receiver"`
}

// Limits of all groups together. An alert has an entry for each receiver.
const (
	maxGrouped      = 2 * alert.MaxLive
	maxGroupedBytes = 32 << 20
)

// WriteGroups writes the alerts that the query selects as JSON, by receiver and name. Those that no
// channel has get the receiver "". It refuses a wrong query, or too many alerts, before it writes.
func (q *AlertQuery) WriteGroups(ctx context.Context, w io.Writer, list alert.Lister, now time.Time) error {
	var m alert.Matcher
	var order []groupKey
	wanted := alert.NewCondition(alert.OpMatch, cmp.Or(q.Receiver, ".*"))
	groups, entries, size := map[groupKey][][]byte{}, 0, 0
	err := q.each(ctx, list, now, func(a *Alert) error {
		doc, err := json.Marshal(a)
		if err != nil {
			return err
		}
		size += len(doc)
		if entries > maxGrouped || size > maxGroupedBytes {
			return inputfact.ListTooLong.Error(futago.CodeInvalid, min(entries, maxGrouped))
		}
		if len(a.Receivers) == 0 {
			a.Receivers = []Receiver{{}}
		}
		for _, r := range a.Receivers {
			if !m.Holds(wanted, r.Name) {
				continue
			}
			key := groupKey{Receiver: r}
			key.Labels.Name = a.Labels[alert.LabelName]
			if groups[key] == nil {
				order = append(order, key)
			}
			groups[key] = append(groups[key], doc)
			entries++
		}
		return nil
	})
	if err != nil {
		return err
	}
	return writeGroups(w, order, groups)
}

// writeGroups writes groups of encoded alerts without copying them into one text.
func writeGroups(w io.Writer, order []groupKey, groups map[groupKey][][]byte) error {
	out := bufio.NewWriterSize(w, chunkBytes)
	_ = out.WriteByte('[') // the writer keeps its first error
	for i, key := range order {
		if i > 0 {
			_ = out.WriteByte(',')
		}
		head, _ := json.Marshal(key) // strings always encode
		_, _ = out.Write(bytes.TrimSuffix(head, []byte("}")))
		separator := `,"alerts":[`
		for _, doc := range groups[key] {
			_, _ = out.WriteString(separator)
			_, _ = out.Write(doc)
			separator = ","
		}
		_, _ = out.WriteString("]}")
	}
	_, _ = out.WriteString("]\n")
	return out.Flush()
}
