package task

import (
	"context"
	"encoding/json"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/nodeuse"
	"github.com/futago/futago/internal/replica/record"
)

// ChangedUse is the write of one node's use, which has left the rest of its monitor as it was.
type ChangedUse struct {
	Monitor string
	// Doc has no value if the use was removed.
	Doc record.Doc
	// Use is the decoded document, with sealed secrets.
	Use monitoring.NodeUse
}

// UseVisitor follows a changed use. It reports false if it needs the whole monitor instead.
type UseVisitor func(ChangedUse) bool

// Reviser returns what was built from a monitor, as it is after a changed use. It must not change old,
// and reports false if the whole monitor must be built again.
type Reviser[T any] func(ctx context.Context, r *Replica, old T, c ChangedUse) (next T, ok bool)

// WatchMonitors is [WatchEach] for monitors. The write of one use reads only that.
func WatchMonitors[T any](build func(record.Doc) (T, error), revise Reviser[T]) *View[[]T] {
	return watchEach(nodeuse.Monitors, omitsNone, unguarded(build), revise)
}

// offerUse reports whether a visitor has followed the use with a name. A nil one follows none.
func offerUse(ctx context.Context, r *Replica, name string, visit UseVisitor) (followed bool, err error) {
	if visit == nil {
		return false, nil
	}
	monitor, node, _ := nodeuse.Cut(name)
	c := ChangedUse{monitor, record.Doc{Class: nodeuse.Class, Name: name}, monitoring.NodeUse{Node: futago.FacilityID(node)}}
	if c.Doc.Value, err = r.Records().Get(ctx, nodeuse.Class, name); err != nil {
		return false, err
	}
	isReadable := c.Doc.Value == nil || json.Unmarshal(c.Doc.Value, &c.Use) == nil
	return isReadable && visit(c), nil
}
