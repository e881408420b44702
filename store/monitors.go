package store

import (
	"bytes"
	"context"
	"encoding/json"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/nodeuse"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/store/internal/litedb"
)

// RecordsFor is [Store.Records], except that monitors lack the documents of other nodes' uses. Without a node they have all.
func (s *Store) RecordsFor(node futago.FacilityID) record.Reader { return recordReader{s, node} }

// getMonitor returns a monitor with its uses, or with that of one node. The caller is in a transaction.
func getMonitor(ctx context.Context, c *litedb.Conn, name string, only futago.FacilityID) (json.RawMessage, error) {
	shared, found, err := getDoc[json.RawMessage](ctx, c, nodeuse.Monitors, name)
	if err != nil || !found {
		return nil, err
	}
	if only == "" {
		uses, err := scanDocs(ctx, c, nodeuse.Class, nodeuse.Of(name))
		return nodeuse.Monitor{Shared: shared, Uses: uses}.Join(), err
	}
	use, found, err := getDoc[json.RawMessage](ctx, c, nodeuse.Class, nodeuse.Name(name, string(only)))
	if err != nil || !found {
		return shared, err
	}
	return nodeuse.Monitor{Shared: shared, Uses: []record.Doc{{Value: use}}}.Join(), nil
}

// scanMonitors is [getMonitor] for a range.
func scanMonitors(ctx context.Context, c *litedb.Conn, within record.Range, only futago.FacilityID) ([]record.Doc, error) {
	within.Containing = "" // the text may be in a use
	monitors, err := scanDocs(ctx, c, nodeuse.Monitors, within)
	if err != nil || len(monitors) == 0 {
		return nil, err
	}
	span := nodeuse.Of(monitors[0].Name)
	for _, m := range monitors {
		own := nodeuse.Of(m.Name)
		span.After, span.Before = min(span.After, own.After), max(span.Before, own.Before)
	}
	all, err := scanDocs(ctx, c, nodeuse.Class, span)
	uses := map[string][]record.Doc{}
	for _, use := range all {
		monitor, node, _ := nodeuse.Cut(use.Name)
		if only == "" || node == string(only) {
			uses[monitor] = append(uses[monitor], use)
		}
	}
	for i := range monitors {
		m := &monitors[i]
		m.Value = nodeuse.Monitor{Shared: m.Value, Uses: uses[m.Name]}.Join()
	}
	return monitors, err
}

// WriteMonitor replaces or deletes a monitor with all its uses, each of which is a document of its own.
func (tx *Tx) WriteMonitor(monitor record.Doc) error {
	stored, err := scanDocs(context.Background(), tx.c, nodeuse.Class, nodeuse.Of(monitor.Name))
	if err != nil {
		return err
	}
	split := nodeuse.Split(monitor)
	uses := split.Uses
	writes := []record.Doc{{Class: nodeuse.Monitors, Name: monitor.Name, Value: split.Shared}}
	for len(stored)+len(uses) > 0 { // both are sorted
		switch {
		case len(uses) == 0 || len(stored) > 0 && stored[0].Name < uses[0].Name:
			writes = append(writes, record.Doc{Class: nodeuse.Class, Name: stored[0].Name})
			stored = stored[1:]
		case len(stored) == 0 || uses[0].Name < stored[0].Name:
			writes = append(writes, uses[0])
			uses = uses[1:]
		default:
			if !bytes.Equal(stored[0].Value, uses[0].Value) {
				writes = append(writes, uses[0])
			}
			stored, uses = stored[1:], uses[1:]
		}
	}
	for _, w := range writes {
		if err := tx.Records().Write(w); err != nil {
			return err
		}
	}
	return nil
}
