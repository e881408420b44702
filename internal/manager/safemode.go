package manager

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/safemode"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/service"
)

// EndSafeMode resumes everything that is suspended, and names it.
func (s clusterService) EndSafeMode(ctx context.Context, a service.Actor) (resumed []string, _ error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	err = s.m.services.WriteRecords(ctx, a, safemode.Sequence, func(b *record.Batch) (err error) {
		resumed, err = s.m.guard.End(ctx, ses.replica.Records(), b)
		if len(resumed) > 0 {
			b.Events = append(b.Events, record.Event{
				Topic: "safe-mode", Severity: futago.SeverityNotice, Message: fmt.Sprintf("%s resumed %s", a.Name, strings.Join(resumed, ", ")),
			})
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return resumed, s.m.guard.Load(ctx, ses.replica.Records())
}

// safeguardFindings names what this manager leaves out or holds back.
func safeguardFindings(m *Manager) (list []*futago.Fact) {
	for _, s := range m.guard.Suspensions() {
		list = append(list, clusterfact.Suspended.New(s.Object, fact.Sentence(s.String())))
	}
	panics := m.guard.Panics()
	for _, name := range slices.Sorted(maps.Keys(panics)) {
		list = append(list, clusterfact.TaskPanicked.New(name, fact.Sentence(panics[name])))
	}
	if doubt := m.clock.Doubt(m.node.Member); doubt != "" {
		list = append(list, clusterfact.ClockUnconfirmed.New(m.node.Member, fact.Sentence(doubt)))
	}
	return list
}
