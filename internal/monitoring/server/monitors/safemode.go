package monitors

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/futago/futago/internal/manager/safemode"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
)

var errSuspended = errors.New("the monitor is suspended in safe mode; see futago status")

// suspended stands in for a monitor that safe mode leaves out. It compiles nothing, and is
// unknown on the same nodes.
func suspended(doc record.Doc) (*definition, error) {
	var m monitoring.Monitor
	if err := json.Unmarshal(doc.Value, &m); err != nil {
		return nil, err
	}
	d := &definition{Policy: &monitoring.Policy{Monitor: &m, Kind: m.Type()}, err: errSuspended}
	d.fault = faultOf(d)
	return d, nil
}

// guardedCheck is check under safe mode, which records it and survives its panic.
func (e *Engine) guardedCheck(ctx context.Context, in *instance, due time.Time) {
	_ = e.env.Guard.Work(ctx, in.definition.object, safemode.Running, func() { e.check(ctx, in, due) }) // the stand-in reports it
}
