package monitors

import (
	"context"
	"fmt"
	"time"

	"github.com/futago/futago/agent/internal/logtail"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/monitoring"
)

// tail returns a checker that moves new records to the outbox while the worker lives.
func (w *worker) tail(life context.Context) monitoring.Checker {
	reader, outbox := logtail.New(w.Check.Log), w.m.outbox
	reader.Charset = w.Charset
	state, err := outbox.offsets(w.Assignment)
	if err != nil {
		return monitoring.Constant(err)
	}
	at := &position{w: w, state: state, parts: logtail.Parts{}}
	found := false // by the previous check
	return func(ctx context.Context) monitoring.Result {
		if err := at.claim(ctx); err != nil {
			if at.failures <= patientClaims {
				return monitoring.Result{{Outcome: monitoring.Pending}}
			}
			return monitoring.Unknown("reading is paused until a manager has sent the position in the log: " + err.Error())
		}
		for outbox.size.Load() < maxBacklog {
			if w.m.pauseLogs.Load() {
				return monitoring.Unknown("reading is paused until the managers have free disk space")
			}
			now := time.Now().UTC()
			b, failed := reader.Read(ctx, at.state, now)
			if life.Err() == nil {
				if err := at.advance(&b, now); err != nil {
					return monitoring.Unknown("log records cannot be stored: " + err.Error())
				}
			}
			if b.More && ctx.Err() == nil {
				continue
			}
			if b.More && failed == nil {
				return monitoring.Unknown("the check timed out before the end of the log; the next one continues")
			}
			rotating := found && b.Files == 0
			found = b.Files > 0
			if rotating {
				return monitoring.Result{{Outcome: monitoring.Pending}}
			}
			return logResult(w.Check.Log, b, failed)
		}
		return monitoring.Unknown("reading is paused until the agent's outbox has been delivered")
	}
}

func logResult(l *monitoring.Log, b logtail.Batch, err error) monitoring.Result {
	switch {
	case err != nil:
		return monitoring.Unknown(err.Error())
	case l.Journal != nil && b.Files == 0:
		return monitoring.Result{monitoring.Item{Outcome: monitoring.Absent}.Saying(alertfact.UnitMissing.New(l.Journal.Unit))}
	case l.Journal != nil:
		return monitoring.Result{{}}
	case b.Files == 0:
		return monitoring.Result{monitoring.Item{Outcome: monitoring.Absent, Message: "no file matches " + l.Path, Author: monitoring.ByFutago}.With("files", 0)}
	}
	return monitoring.Result{monitoring.Item{}.With("files", float64(b.Files))}
}

// preview shows the last matching record without moving any offset.
func preview(l *monitoring.Log, charset string) monitoring.Checker {
	return func(ctx context.Context) monitoring.Result {
		reader := logtail.New(l)
		reader.Charset = charset
		b, err := reader.Preview(ctx)
		r := logResult(l, b, err)
		if n := len(b.Lines); n > 0 && err == nil {
			r[0].Message = fmt.Sprint("last matching record: ", b.Lines[n-1].Text)
		}
		return r
	}
}
