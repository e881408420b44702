// Package sessioncsv writes the job history as CSV.
package sessioncsv

import (
	"cmp"
	"context"
	"encoding/csv"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/text/textfile"
)

// Source is a REST client or the API's backend.
type Source interface {
	Sessions(ctx context.Context, q futago.SessionQuery) (futago.SessionPage, error)
	Session(ctx context.Context, id string) (futago.SessionDetail, error)
}

// header starts with a byte order mark, without which Excel misreads UTF-8.
const header = "\ufeffsession,unit,day,trigger,by,job,state,reason,status,value,started,ended,seconds,detail"

// Export is what to write.
type Export struct {
	Query futago.SessionQuery // a Limit of 0 means all
	Jobs  bool                // a row for each job, not only for each session
	Zone  *time.Location
}

// Write writes the sessions, newest first.
func (x Export) Write(ctx context.Context, to io.Writer, from Source) error {
	w, q, written := csv.NewWriter(to), x.Query, 0
	w.UseCRLF, q.Limit = true, min(cmp.Or(q.Limit, futago.MaxPage), futago.MaxPage)
	if err := w.Write(strings.Split(header, ",")); err != nil {
		return err
	}
	for more := true; more; {
		page, err := from.Sessions(ctx, q)
		for i := 0; err == nil && more && i < len(page.Sessions); i++ {
			err = x.session(ctx, w, from, &page.Sessions[i])
			written++
			more = written != x.Query.Limit
		}
		if err != nil {
			return err
		}
		q.Before, more = page.Next, more && page.Next != 0
	}
	w.Flush()
	return w.Error()
}

func (x Export) session(ctx context.Context, w *csv.Writer, from Source, h *futago.SessionHead) error {
	whole := futago.SessionTree{SessionJob: h.Whole}
	if h.Whole.Reason != futago.JobStopped || !h.Whole.StartedAt.IsZero() { // unless it was cancelled
		whole.StartedAt = cmp.Or(h.Whole.TurnAt, h.StartedAt)
	}
	if h.MadeUpBy != "" {
		whole.Detail = strings.TrimPrefix(whole.Detail+"; made up by "+h.MadeUpBy, "; ")
	}
	if x.Jobs {
		s, err := from.Session(ctx, h.ID)
		if futago.CodeOf(err) == futago.CodeNotFound {
			return nil // it has just expired
		} else if err != nil {
			return err
		}
		whole.Jobs = s.Whole.Jobs
	}
	return x.job(w, h, &whole)
}

func (x Export) job(w *csv.Writer, h *futago.SessionHead, j *futago.SessionTree) error {
	value, seconds := "", ""
	if j.Status != "" {
		value = strconv.Itoa(j.Value)
	}
	if !j.StartedAt.IsZero() && !j.EndedAt.IsZero() {
		seconds = strconv.FormatFloat(j.EndedAt.Sub(j.StartedAt).Seconds(), 'f', 3, 64)
	}
	err := w.Write([]string{
		h.ID, string(h.Unit), h.Day, h.Trigger.Kind, textfile.Protect(batch.StartedBy(h.Trigger)), string(j.Job),
		string(j.State), string(j.Reason), string(j.Status), value, x.stamp(j.StartedAt), x.stamp(j.EndedAt), seconds, textfile.Protect(j.Detail),
	})
	for i := 0; err == nil && i < len(j.Jobs); i++ {
		err = x.job(w, h, &j.Jobs[i])
	}
	return err
}

func (x Export) stamp(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.In(x.Zone).Format(time.RFC3339)
}
