package runs

import (
	"bytes"
	"context"
	"net/url"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/runlog"
)

// logPatience is how long a run's record is kept for a log that the managers do not accept.
const logPatience = 24 * time.Hour

// logSender is a [Managers] that can also send a file, as uplink.Uplink.Put does.
type logSender interface {
	Put(ctx context.Context, path string, data []byte, again func(error)) error
}

// sendLog sends the log of a run whose result has been reported. An agent sends one at a time, which bounds its memory.
func (x *run) sendLog(ctx context.Context, res *futago.RunResult) {
	sender, able := x.runs.o.Managers.(logSender)
	if !able || !runlog.Needed(res) {
		return
	}
	slow := time.AfterFunc(brief, x.settle)
	defer slow.Stop()
	x.runs.sendingLog.Lock()
	defer x.runs.sendingLog.Unlock()
	patient, cancel := context.WithTimeout(ctx, logPatience)
	defer cancel()
	var packed bytes.Buffer
	err := runlog.Pack(x.rec.Dir(), &packed)
	if err == nil {
		err = sender.Put(patient, runlog.AgentPath+url.PathEscape(x.name), packed.Bytes(), func(error) {})
	}
	unwanted := futago.CodeOf(err) == futago.CodeNotFound // the run has expired, or the managers are older
	if err != nil && !unwanted && ctx.Err() == nil {
		x.log.Warn("cannot send the log of a run", "err", err)
	}
}
