package monitors

import (
	"context"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/text/insert"
)

// KeepEncodedValues writes |raw where an HTTP check takes a variable that a node has already encoded.
var KeepEncodedValues = task.Migration{Name: "raw-values-of-checks", Version: clusterversion.Floor, Run: keepEncodedValues}

func keepEncodedValues(ctx context.Context, m task.Migrating) error {
	log := m.Env.RecordLog(m.Replica)
	b, err := record.Begin(ctx, log, record.Configuration)
	if err != nil {
		return err
	}
	all, err := monitoring.Monitors.All(ctx, log)
	if err != nil {
		return err
	}
	for _, monitor := range all {
		if monitor.HTTP == nil || !markRaw(monitor.HTTP, m.Replica.Machine.Index().Members(monitor.On)) {
			continue
		}
		if err := monitoring.Monitors.Records().Put(&b, monitor.Name, monitor); err != nil {
			return err
		}
		if err := log.Write(ctx, b); err != nil {
			return err
		}
		b.Writes = nil
		b.Step++
	}
	return nil
}

func markRaw(check *monitoring.HTTP, nodes []*futago.Node) (changed bool) {
	isPrepared := func(variable string, at insert.Encoding) bool {
		name, ofNode := strings.CutPrefix(variable, "node.")
		prepared := ofNode && slices.ContainsFunc(nodes, func(n *futago.Node) bool { return at.IsPrepared(n.Variables[name]) })
		changed = changed || prepared
		return prepared
	}
	mark := func(s *monitoring.Step) {
		s.URL = insert.MarkRaw(insert.URL, s.URL, isPrepared)
		s.Body = insert.MarkRaw(insert.OfBody(s.Headers, s.Body), s.Body, isPrepared)
	}
	mark(&check.Step)
	for i := range check.Steps {
		mark(&check.Steps[i])
	}
	return changed
}
