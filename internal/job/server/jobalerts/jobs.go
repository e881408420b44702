package jobalerts

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/store"
)

const (
	// A round stops at these sizes and continues in the next, so that its signals and
	// documents always fit one commit.
	maxRoundSignals = alert.MaxSignals / 2
	maxRoundWrites  = alert.MaxExtras / 4
	maxRoundBytes   = 256 << 10
	maxRoundOutputs = 20

	// maxSessionRescan bounds the sessions that a new leader reads again.
	maxSessionRescan = 1000
	prunePage        = 100
)

// sessionNote is what has been notified of a session. It is kept as long as the session,
// because an operator can resume one that has ended.
type sessionNote struct {
	ID     string `json:"id"`
	Number uint64 `json:"number"`
	// Failed, Started and Ended hold the time of each job's last notified failure, start and normal end.
	Failed  map[futago.JobID]time.Time `json:"failed,omitempty"`
	Started map[futago.JobID]time.Time `json:"started,omitempty"`
	Ended   map[futago.JobID]time.Time `json:"ended,omitempty"`
	// Began holds the first start of each net that has ended, which a resume replaces.
	Began map[futago.JobID]time.Time `json:"began,omitempty"`
	// Results holds the time of each job's last end that job-result has taken into account.
	Results map[futago.JobID]time.Time `json:"results,omitempty"`
	// Told is set once a failure was notified, and Over while the session has ended.
	Told bool `json:"told,omitempty"`
	Over bool `json:"over,omitempty"`
}

const (
	classSessionNote record.Class[sessionNote] = "job session notifications"
	// classSessionCursor holds the number of the last new session that was read.
	classSessionCursor record.Class[uint64] = "job session cursor"
)

// jobWatch is the state of the job and trigger alerts on one replica.
type jobWatch struct {
	loaded     bool
	changes    uint64            // of runs, when the sessions were read
	newest     uint64            // see classSessionCursor
	unsaved    int               // new sessions since that was stored
	following  map[string]bool   // sessions that may owe a start or end notification
	unfollowed map[string]bool   // open sessions that ask for none
	repairs    map[string]uint64 // see noteRepair
	pruned     string            // the last session that pruneWithdrawn read
	backlog    bool              // the last round was full
	swept      time.Time
	usual      map[string]batch.Durations // by open session; empty if it has no forecast

	stalledFiles map[futago.JobID]*futago.Fact // by unit, as of filesRead
	filesRead    time.Time

	triggers  *task.View[[]watchedTrigger]
	misses    map[string]miss      // as stored
	unwatched map[string]time.Time // see checkWatch
}

// round is one pass over what has happened to jobs and triggers. Its signals, documents and
// cursors are committed together, so a failover neither loses nor repeats a notification.
type round struct {
	*watch
	batch    record.Batch
	reviewed map[string]*sessionNote
	changed  map[string]*work.Record          // to be stored
	size     int                              // of those, and of the output in their alerts
	more     bool                             // an inbox has more than one page
	units    map[futago.JobID]*futago.JobUnit // see unit
	reports  map[sessionJob][]report          // in the events that this round has read
	swept    bool                             // it has also checked what no event reports
	outputs  int                              // job-result and job-ended signals with a job's output
}

// jobAlerts reports waiting, late and failed jobs, starts and ends, and missed starts.
func (w *watch) jobAlerts(ctx context.Context) error {
	j := &w.jobs
	changes := w.replica.Store.RunChanges()
	changed := !j.loaded || j.backlog || changes != j.changes || lossSources.Revision(w.replica) != w.doubts.scanned
	if changed {
		w.doubts.scanned = lossSources.Revision(w.replica)
		if err := w.scanOpen(ctx); err != nil {
			return err
		}
	}
	if err := w.submit(ctx); err != nil {
		return err
	}
	if err := w.withdrawRepairs(ctx); err != nil {
		return err
	}
	j.loaded, j.changes = true, changes
	r := &round{watch: w, reviewed: map[string]*sessionNote{}, changed: map[string]*work.Record{}, units: map[futago.JobID]*futago.JobUnit{}}
	if err := r.run(ctx, changed); err != nil {
		return err
	}
	j.backlog = r.full() || r.more
	if err := r.store(); err != nil {
		return err
	}
	if err := w.submit(ctx, r.batch.Writes...); err != nil || !r.swept {
		return err
	}
	return w.conclude(ctx)
}

func (r *round) run(ctx context.Context, changed bool) error {
	for _, step := range []func(context.Context) error{r.takeClosings, r.readEvents, r.takeMissed, r.takeWaivers, r.weighAll} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	if changed {
		if err := r.readSessions(ctx); err != nil {
			return err
		}
	}
	sweep := time.Since(r.jobs.swept) >= sweepInterval
	if sweep {
		r.jobs.swept, r.swept = time.Now(), true
		if err := errors.Join(r.dropRemoved(ctx), r.noteReplaced(ctx), r.pruneClosed(ctx), r.pruneNotes(ctx), r.pruneWithdrawn(ctx), r.delays(ctx), r.closeLate(ctx), r.tendDays(ctx), r.pruneEvidence(ctx), r.reportUnknown(ctx)); err != nil {
			return err
		}
	}
	if err := r.survey(ctx); err != nil {
		return err
	}
	if sweep || len(r.changed) > 0 {
		if err := r.indexOwedDays(); err != nil {
			return err
		}
	}
	if sweep || (changed && len(r.jobs.misses) > 0) {
		return r.checkTriggers(ctx)
	}
	return nil
}

func (r *round) full() bool {
	size := r.size
	for _, d := range r.batch.Writes {
		size += len(d.Value)
	}
	writes := len(r.batch.Writes) + 2*len(r.changed)
	return len(r.alerts.Pending()) >= maxRoundSignals || writes >= maxRoundWrites || size >= maxRoundBytes || r.outputs >= maxRoundOutputs
}

// store adds the records and the session cursor to the batch.
func (r *round) store() error {
	err := r.storeRecords()
	if j := &r.jobs; j.unsaved > 0 && (len(r.batch.Writes) > 0 || j.unsaved >= maxSessionRescan) {
		j.unsaved = 0
		err = errors.Join(err, classSessionCursor.Put(&r.batch, cursorName, j.newest))
	}
	return err
}

// loadJobs reads the state that the previous leader left.
func (w *watch) loadJobs(ctx context.Context) error {
	w.jobs = jobWatch{following: map[string]bool{}, triggers: watchTriggers(), misses: map[string]miss{}, unwatched: map[string]time.Time{}}
	misses, err1 := classMiss.Scan(ctx, w.replica.Records(), record.Range{})
	for _, m := range misses {
		w.jobs.misses[m.Trigger] = m
	}
	err2 := w.replica.Store.EachOpenSession(ctx, func(s store.Session) { w.jobs.following[s.Start.ID] = true })
	var err3 error
	w.jobs.newest, _, err3 = classSessionCursor.Get(ctx, w.replica.Records(), cursorName)
	return errors.Join(err1, err2, err3)
}

// scanOpen notes the open sessions to follow, and whether other jobs wait for a person now.
func (w *watch) scanOpen(ctx context.Context) error {
	var waiting []sessionJob
	unfollowed := w.jobs.unfollowed
	w.doubts.held = nil
	w.jobs.repairs, w.jobs.unfollowed = map[string]uint64{}, map[string]bool{}
	for q := (futago.SessionQuery{Open: true, Limit: futago.MaxPage}); ; {
		page, err := w.replica.Store.Sessions(ctx, q)
		if err != nil {
			return err
		}
		for _, s := range page.Sessions {
			w.jobs.noteRepair(&s.SessionStart)
			if ledger.HeldByLoss(&s.Whole) {
				w.doubts.held = append(w.doubts.held, s.ID)
				w.jobs.following[s.ID] = true
			} else if unfollowed[s.ID] {
				w.jobs.unfollowed[s.ID] = true
			} else if s.Number <= w.jobs.newest { // an operator may have reopened it
				w.jobs.following[s.ID] = true
			}
			for _, p := range s.Persons {
				waiting = append(waiting, sessionJob{s.ID, p.Job})
			}
		}
		q.Before = page.Next
		if page.Next == 0 {
			if !slices.Equal(waiting, w.asking) {
				w.nextSurvey = time.Time{}
			}
			w.asking = waiting
			return nil
		}
	}
}

// cutShort reports whether a job was stopped, or has ended with its net and without a result.
func cutShort(j futago.SessionJob) bool {
	return j.Stopping || j.Reason == futago.JobStopped || (j.State == futago.JobEnded && j.Status == "")
}

func jobSignal(name, key string, unit futago.JobID, p alert.Priority, f *futago.Fact) alert.Signal {
	s := alert.System(name, key, p, f)
	s.Unit = string(unit)
	return s
}

// about gives a signal its session, and ends the message with the command that shows it.
func about(session string, s alert.Signal) alert.Signal {
	if session == "" {
		return s
	}
	s.Session = session
	room := alert.MaxText - len(alert.SessionPointer+session)
	s = s.Saying(fact.All(fit(s.Fact, room), jobfact.See.New(session)))
	if fact.Bounded(s.Fact) == nil { // a message without a fact would be translated clause by clause, with any output in it
		s.Fact = fact.Output(s.Message)
	}
	return s
}

// occurrence returns the kind of a signal that is notified even if its alert is open, or else [alert.Current].
func occurrence(separate bool) alert.SignalKind {
	if separate {
		return alert.Again
	}
	return alert.Current
}

// readEvents follows the internal events, which are the only ordered record of job ends and missed starts.
func (r *round) readEvents(ctx context.Context) error {
	return r.events.Read(ctx, r.noteReports, func(e *futago.Event) (bool, error) {
		switch topic := e.Trap.Own.Topic; {
		case r.full():
			return false, nil
		case topic == "jobs":
			return r.jobEvent(ctx, e)
		case topic == trigger.Topic:
			return true, r.triggerEvent(ctx, e)
		}
		return true, nil
	})
}

// jobEvent takes an event as a hint to read its session. It reports false if the round is full before it is done.
func (r *round) jobEvent(ctx context.Context, event *futago.Event) (handled bool, _ error) {
	e, ok := reportOf(event)
	note := r.reviewed[e.session]
	ends := e.whole && e.status != ""
	known := e.must == "" && !ends && note != nil && (note.Told || !failed(e.status))
	if !ok || known {
		return true, nil
	}
	s, err := r.session(ctx, e.session)
	switch {
	case err != nil:
		return false, err
	case s == nil && e.whole: // it has expired, so the event is all that is known
		s = &session{id: e.session, unit: e.job}
	case s == nil:
		s = &session{id: e.session}
	}
	if e.must != "" {
		return true, r.raiseLate(s, e)
	}
	s.event = e.ID
	// A command's failure counts although the next round of its net has replaced it.
	if j := s.job(e.job); failed(e.status) && !s.lost() && (e.whole || j != nil && j.repeated && e.namesNodes()) {
		s.reported = &failure{e.job, e.status, e.At, e.end()}
	}
	if s.whole == nil && s.reported != nil {
		lost := work.JobRecord{Job: e.job, At: e.At, Status: e.status, Session: s.id}
		x := work.NewLost(s.unit, "", lost)
		return true, r.update(ctx, x, nil, func() error { return r.raise(ctx, s, x, []failure{*s.reported}, true) })
	}
	err = r.review(ctx, s)
	if err != nil || !ends || s.whole == nil {
		return true, err
	}
	return r.credit(ctx, s)
}

// readSessions reviews the new sessions, and those that may owe a notification.
func (r *round) readSessions(ctx context.Context) error {
	j := &r.jobs
	var fresh []futago.SessionStart
	for q := (futago.SessionQuery{Limit: 10}); ; q.Limit = futago.MaxPage {
		page, err := r.replica.Store.Sessions(ctx, q)
		if err != nil {
			return err
		}
		known := false
		for _, h := range page.Sessions {
			known = h.Number <= j.newest
			if !known {
				fresh = append(fresh, futago.SessionStart{ID: h.ID, Number: h.Number})
			}
		}
		q.Before = page.Next
		if known || page.Next == 0 {
			break
		}
	}
	if j.newest == 0 { // older sessions precede this release, and ask for no notification
		fresh = fresh[:min(len(fresh), maxSessionRescan)]
	}
	for _, id := range slices.Sorted(maps.Keys(j.following)) {
		fresh = append(fresh, futago.SessionStart{ID: id})
	}
	for _, start := range slices.Backward(fresh) {
		if r.full() {
			return nil
		}
		if r.reviewed[start.ID] == nil {
			delete(j.following, start.ID)
			s, err := r.session(ctx, start.ID)
			if err == nil && s != nil && (s.notifies() || s.lost()) {
				err = r.review(ctx, s)
			} else {
				j.unfollowed[start.ID] = true
			}
			if err != nil {
				return err
			}
		}
		if start.Number > j.newest {
			j.newest = start.Number
			j.unsaved++
		}
	}
	return nil
}

// review notifies what is new in a session.
func (r *round) review(ctx context.Context, s *session) error {
	if withdrawn, err := r.withdrawn(ctx, s); s.whole == nil || withdrawn || err != nil {
		return err
	}
	if err := r.reviewNested(ctx, s); err != nil {
		return err
	}
	name := alert.DocName(s.number)
	before, found, err := classSessionNote.Get(ctx, r.replica.Records(), name)
	if err != nil {
		return err
	}
	if pending := r.reviewed[s.id]; pending != nil {
		before, found = *pending, true
	}
	note := sessionNote{ID: s.id, Number: s.number, Told: before.Told, Over: s.over()}
	r.reviewed[s.id] = &note
	complete, err := r.progress(ctx, s, &before, &note)
	if err != nil {
		return err
	}
	if !complete || !s.over() && s.notifies() {
		r.jobs.following[s.id] = true
	} else {
		delete(r.jobs.following, s.id)
	}
	if err := r.enter(ctx, s, &before, &note); err != nil {
		return err
	}
	same := note.Told == before.Told && (!found || note.Over == before.Over) && maps.EqualFunc(note.Failed, before.Failed, time.Time.Equal) &&
		maps.EqualFunc(note.Started, before.Started, time.Time.Equal) && maps.EqualFunc(note.Ended, before.Ended, time.Time.Equal) &&
		maps.EqualFunc(note.Results, before.Results, time.Time.Equal) && maps.EqualFunc(note.Began, before.Began, time.Time.Equal)
	if same {
		return nil
	}
	return classSessionNote.Put(&r.batch, name, note)
}

// enter adds a session to the record of its work, and notifies its new failures.
func (r *round) enter(ctx context.Context, s *session, before, note *sessionNote) error {
	x, stored, err := r.recordOf(ctx, s)
	if err != nil {
		return err
	}
	err = r.update(ctx, x, s, func() error {
		err := r.catchUp(ctx, x)
		if err != nil {
			return err
		}
		if stored {
			x.Add(s.stored)
		}
		err = r.failures(ctx, s, x, before, note)
		if err != nil {
			return err
		}
		complete, err := r.results(ctx, s, x, before, note)
		if !complete {
			r.jobs.following[s.id] = true
		}
		return err
	})
	if err == nil && s.lost() && !stored && r.changed[x.ID] == nil { // agents have settled it, which its sessions do not show
		err = r.publish(ctx, x)
	}
	return err
}

// pruneNotes deletes the oldest notes if their sessions have expired.
func (r *round) pruneNotes(ctx context.Context) error {
	notes, err := classSessionNote.Scan(ctx, r.replica.Records(), record.Range{Limit: prunePage})
	for _, n := range notes {
		s, err := r.session(ctx, n.ID)
		if err != nil || r.full() || s != nil && s.over() {
			return err
		}
		if s == nil {
			classSessionNote.Delete(&r.batch, alert.DocName(n.Number))
		}
	}
	return err
}
