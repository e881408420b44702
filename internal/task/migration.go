package task

import (
	"context"

	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

// Migration is a step that converts stored records, once in the life of a cluster.
// Package migrate lists and runs the steps, and record.Migrated tells whether one is done.
type Migration struct {
	// Name is stored.
	Name string
	// Version is the cluster version that the step waits for. A step of [clusterversion.Floor] runs before
	// the other leader tasks, and writes only what that release reads. A later one runs beside them.
	Version clusterversion.Version
	// Until, if set, is the cluster version from which the step counts as done. Below it, a leader of the
	// last release may write the earlier form again, so each new leader repeats the step.
	Until clusterversion.Version
	// Run commits the conversion, in as many batches as it needs. It starts again after a conflict,
	// a crash or a change of leader, so it must leave alone what it has converted.
	Run func(context.Context, Migrating) error
}

// Migrating is what a [Migration] works with.
type Migrating struct {
	Env     Env
	Replica *Replica
	Keys    resource.Keys
}

// DeleteAll deletes the documents of a class.
func (m Migrating) DeleteAll(ctx context.Context, class string) error {
	log := m.Env.RecordLog(m.Replica)
	for {
		b, err := record.Begin(ctx, log, "migration")
		if err != nil {
			return err
		}
		docs, err := log.Scan(ctx, class, record.Range{Limit: record.MaxWrites})
		if len(docs) == 0 || err != nil {
			return err
		}
		for _, d := range docs {
			b.Writes = append(b.Writes, record.Doc{Class: class, Name: d.Name})
		}
		if err := log.Write(ctx, b); err != nil {
			return err
		}
	}
}
