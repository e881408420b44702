package scheduler

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/jobtext"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/found"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

const keepCourseStep = "job-defaults"

// KeepCourse writes into each stored unit what it needs to behave as it did before 0.9.0.
var KeepCourse = task.Migration{Name: keepCourseStep, Version: clusterversion.V9, Run: keepCourse}

// HasSafeDefaults reports whether new sessions follow [futago.JobSession.SafeDefaults].
func HasSafeDefaults(ctx context.Context, replica *task.Replica) (bool, error) {
	migrated, err := record.Migrated(ctx, replica.Records(), keepCourseStep)
	return migrated && replica.Machine.Version() >= clusterversion.V9, err
}

func keepCourse(ctx context.Context, m task.Migrating) error {
	units, errUnits := m.Replica.Store.JobUnits(ctx)
	triggers, errTriggers := m.Replica.Store.Triggers(ctx)
	if err := cmp.Or(errUnits, errTriggers); err != nil {
		return err
	}
	if err := noteImpliedUses(ctx, m, units); err != nil {
		return err
	}
	given := givenValues(units, triggers)
	for _, u := range units {
		past, err := pastValues(ctx, m.Replica, &u)
		if err != nil {
			return err
		}
		known := slices.Concat(given[u.ID], past)
		before, _ := json.Marshal(u) // its types cannot fail
		jobtext.KeepEarlierCourse(&u)
		jobtext.KeepEncodedValues(&u, func(j *futago.Job, name string) []string { return storedValues(m, &u, j, name, known) })
		if after, _ := json.Marshal(u); bytes.Equal(before, after) {
			continue
		}
		// Its revision makes this a conflict if an operator has changed the unit meanwhile.
		if err := m.Env.Propose(ctx, m.Replica, task.NewID(), &command.PutJobUnit{Unit: u}); err != nil {
			return err
		}
	}
	return nil
}

// noteImpliedUses stores which jobs no longer run after another's failure, so that the status can name them.
func noteImpliedUses(ctx context.Context, m task.Migrating, units []futago.JobUnit) error {
	return m.Rewrite(ctx, "migration", func(context.Context, record.Reader) (_ []record.Doc, err error) {
		var b record.Batch
		for i := range units {
			if uses := jobtext.ImpliedUses(&units[i]); uses != nil {
				err = cmp.Or(err, jobtext.EarlierUses.Put(&b, string(units[i].ID), uses))
			}
		}
		return b.Writes, err
	})
}

// givenValues returns the variables that triggers and jobs give, by the unit that they start.
func givenValues(units []futago.JobUnit, triggers []futago.Trigger) map[futago.JobID][]map[string]string {
	given := map[futago.JobID][]map[string]string{}
	for _, t := range triggers {
		given[t.Start.Unit] = append(given[t.Start.Unit], t.Start.Variables)
	}
	for i := range units {
		batch.First(&units[i].Job, func(j *futago.Job) bool {
			if j.Start != nil {
				given[j.Start.Unit] = append(given[j.Start.Unit], j.Start.Variables)
			}
			return false
		})
	}
	return given
}

// pastSessions is how many of a unit's sessions show which values it gets at run time.
const pastSessions = 10

// pastValues returns the variables that the latest sessions of a unit with HTTP jobs were given, or have found.
func pastValues(ctx context.Context, replica *task.Replica, u *futago.JobUnit) (past []map[string]string, _ error) {
	if batch.First(&u.Job, func(j *futago.Job) bool { return j.HTTP != nil }) == nil {
		return nil, nil
	}
	page, err := replica.Store.Sessions(ctx, futago.SessionQuery{Unit: u.ID, Limit: pastSessions})
	if err != nil {
		return nil, err
	}
	for i := range page.Sessions {
		s, err := replica.Store.Session(ctx, page.Sessions[i].ID)
		if err != nil {
			return nil, err
		}
		past = append(past, s.Start.Given)
		for k := range s.Runs {
			past = append(past, s.Runs[k].Output)
		}
	}
	return past, nil
}

// storedValues returns the values of a job's variable that are part of the configuration, or among some known variables.
func storedValues(m task.Migrating, u *futago.JobUnit, j *futago.Job, name string, known []map[string]string) (values []string) {
	if own, ofNode := strings.CutPrefix(name, "node."); ofNode {
		for _, n := range m.Replica.Machine.Index().Members(futago.FacilityID(j.On)) {
			values = append(values, n.Variables[own])
		}
	}
	for _, v := range u.Variables {
		if v.Name == name {
			values = append(append(values, v.Choices...), *cmp.Or(v.Value, new("")))
		}
	}
	for _, variables := range known {
		values = slices.AppendSeq(values, maps.Values(found.Of(variables, name)))
	}
	for i, value := range values {
		if secret := futago.Secret(value); secret.Sealed() {
			values[i], _ = m.Keys.Open(secret) // one that cannot be opened fails its job anyway
		}
	}
	return values
}
