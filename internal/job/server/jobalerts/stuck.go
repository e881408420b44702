package jobalerts

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
)

// surveyShare keeps the surveys of many open sessions to this fraction of the time, up to longestSurveyPause.
const (
	surveyShare        = 50
	longestSurveyPause = time.Minute
)

// blockage is the alert that the obstacles of one job of a unit share.
type blockage struct {
	Name string `json:"name"`
	// Key is that of its first obstacle.
	Key string `json:"key"`
	// Session is the one that its message describes.
	Session string              `json:"session"`
	Job     futago.JobID        `json:"job"`
	Nodes   []futago.FacilityID `json:"nodes,omitempty"`
	// Told has what was notified of its obstacles, in order: see [obstacle.news].
	Told []string `json:"told"`
}

const classBlockage record.Class[blockage] = "job blockage"

// stuck is the state of job-waiting and job-late.
type stuck struct {
	blockages mirror[blockage]
	deadlines mirror[missedDeadline]
	stalls    mirror[work.Stall]

	nextSurvey time.Time
	asking     []sessionJob                    // the jobs that wait for a person
	absent     map[futago.FacilityID]time.Time // since when the agents of running jobs are gone
	obstructed map[string]bool                 // by the keys of the obstacles
}

func (w *watch) loadStuck(ctx context.Context) error {
	return errors.Join(w.blockages.load(ctx, w, classBlockage), w.deadlines.load(ctx, w, classDeadline), w.stalls.load(ctx, w, work.Stalls))
}

// survey makes job-waiting and job-late say what the open sessions and the time do, if that is due.
func (r *round) survey(ctx context.Context) error {
	began := time.Now()
	if began.Before(r.nextSurvey) || r.full() {
		return nil
	}
	all, err := r.obstacles(ctx)
	if err != nil {
		return err
	}
	problems, stalls := map[string][]obstacle{}, map[string]work.Stall{}
	r.obstructed = map[string]bool{}
	for _, o := range all {
		problems[o.problem] = append(problems[o.problem], o)
		r.obstructed[o.key()] = true
		if o.stuck && stalls[o.session].Why == nil {
			stalls[o.session] = work.Stall{Session: o.session, Why: o.fact}
		}
	}
	if err := r.followBlockages(ctx, problems); err != nil {
		return err
	}
	if err := r.stalls.replace(r, stalls); err != nil {
		return err
	}
	if !r.full() {
		r.nextSurvey = began.Add(min(max(sweepInterval, surveyShare*time.Since(began)), longestSurveyPause))
	}
	return r.endUnlisted(ctx)
}

func (r *round) followBlockages(ctx context.Context, problems map[string][]obstacle) error {
	for _, name := range slices.Sorted(maps.Keys(problems)) {
		if r.full() {
			return nil
		}
		if err := r.raiseBlockage(name, problems[name]); err != nil {
			return err
		}
	}
	for name, b := range r.blockages.docs {
		if problems[name] != nil || r.full() {
			continue
		}
		r.blockages.delete(r, name)
		if err := r.endBlockage(ctx, b); err != nil {
			return err
		}
	}
	return nil
}

// raiseBlockage notifies a problem once, and again for another kind of obstacle or another business day.
func (r *round) raiseBlockage(name string, list []obstacle) error {
	before, known := r.blockages.docs[name]
	b := blockage{Name: list[0].name, Key: cmp.Or(before.Key, list[0].key()), Job: list[0].job}
	b.Told = slices.DeleteFunc(slices.Clone(before.Told), func(told string) bool {
		return !slices.ContainsFunc(list, func(o obstacle) bool { return o.news() == told })
	})
	standing, priority, sessions := len(b.Told), alert.Warning, map[string]bool{}
	for _, o := range list {
		if !slices.Contains(b.Told, o.news()) {
			b.Told = append(b.Told, o.news())
		}
		if o.stuck {
			priority = alert.Critical
		}
		b.Nodes = union(b.Nodes, o.nodes)
		sessions[o.session] = true
	}
	speaker := list[slices.IndexFunc(list, func(o obstacle) bool { return o.news() == b.Told[len(b.Told)-1] })]
	b.Session = speaker.session
	said := speaker.fact
	if len(sessions) > 1 {
		said = fact.All(said, jobfact.Sessions.New(len(sessions)))
	}
	signal := about(b.Session, jobSignal(b.Name, b.Key, speaker.unit, priority, said))
	signal.Affects.Nodes = b.Nodes
	if b.Name == jobLate && r.alerts.Get(signal.Subject).Priority == alert.Critical { // it is about to end, or to repeat
		signal.Priority = alert.Critical
	}
	switch {
	case known && len(b.Told) > standing:
		signal.Kind = alert.Again
		signal.Renews = true
		r.alerts.Send(signal)
	case !slices.Equal(b.Nodes, before.Nodes):
		r.correct(signal)
	default:
		r.alerts.Update(signal)
	}
	return r.blockages.put(r, name, b)
}

// endBlockage closes an alert. That is ok only for a job that waited, and was neither denied nor cut short.
func (r *round) endBlockage(ctx context.Context, b blockage) error {
	s, err := r.session(ctx, b.Session)
	if err != nil {
		return err
	}
	s = cmp.Or(s, &session{})
	j := s.job(b.Job)
	priority, said := alert.Removed, workfact.NotDecided.New()
	switch {
	case j == nil:
	case b.Name == jobLate && j.succeeded():
		said = jobfact.SucceededLate.New(s.title(j))
	case b.Name == jobLate:
		said = jobfact.LateOver.New(s.title(j))
	case j.denied():
		said = s.describe(j)
	case !cutShort(j.SessionJob):
		priority, said = alert.OK, jobfact.Because.New(s.title(j), jobfact.WaitsNoLonger.New())
	}
	r.alerts.Send(about(b.Session, jobSignal(b.Name, b.Key, s.unit, priority, said)))
	return nil
}

// endUnlisted ends the job-waiting alerts that belong to no blockage, once their obstacles are gone.
func (r *round) endUnlisted(ctx context.Context) error {
	listed := map[string]bool{}
	for _, b := range r.blockages.docs {
		listed[b.Name+b.Key] = true
	}
	for _, s := range r.alerts.Open(jobWaiting) {
		if listed[s.Name+s.Key] || r.obstructed[s.Key] || r.full() {
			continue
		}
		id, job, _ := strings.Cut(s.Key, "/")
		if err := r.endBlockage(ctx, blockage{Name: s.Name, Key: s.Key, Session: id, Job: futago.JobID(job)}); err != nil {
			return err
		}
	}
	return nil
}
