package monitors

import (
	"cmp"
	"context"

	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task"
)

func watchNames() *task.View[*mib.Table] {
	return task.Watch(func(ctx context.Context, r *task.Replica, _ *mib.Table) (*mib.Table, error) {
		return mib.Load(ctx, r.Records())
	}, task.Class(mib.Modules.Class))
}

// namedSNMPChecker resolves the names before each check, because MIBs may be uploaded later.
func (e *Engine) namedSNMPChecker(named monitoring.SNMP, n *futago.Node) monitoring.Checker {
	var current monitoring.SNMP
	var check monitoring.Checker
	return func(ctx context.Context) monitoring.Result {
		numeric, err := e.resolveNames(ctx, named)
		if err != nil {
			return monitoring.Unknown(err.Error())
		}
		if numeric != current {
			current, check = numeric, e.networkChecker(&monitoring.Check{SNMP: &numeric}, n)
		}
		return check(ctx)
	}
}

func (e *Engine) currentNames(ctx context.Context) (*mib.Table, error) {
	replica, err := e.env.Replica()
	if err != nil {
		return nil, err
	}
	return e.names.Get(ctx, replica)
}

func (e *Engine) resolveNames(ctx context.Context, c monitoring.SNMP) (monitoring.SNMP, error) {
	names, err := e.currentNames(ctx)
	if err != nil {
		return c, err
	}
	return numericOIDs(names, c)
}

// withNames adds to the result of an SNMP check what only the leader knows: the labels of its values, and the name of its credential.
func (e *Engine) withNames(in *instance, r monitoring.Result) monitoring.Result {
	s := in.policy.SNMP
	switch {
	case s == nil:
	case r.FailedWhole() && fact.Is(r[0].Fact, alertfact.SNMPUserRejected) && in.credential != nil:
		r[0] = r[0].Saying(alertfact.SNMPUserRejected.New(fact.Arg(r[0].Fact, "user"), fact.Arg(r[0].Fact, "field"), in.credential.Name))
	case s.Table == "":
		if names, err := e.currentNames(e.term); err == nil { // otherwise the numbers stay
			oid, _ := names.Resolve(cmp.Or(s.Get, s.Walk)) // the check has reported an unknown name
			return s.Labelled(r, names.Object(oid).Labels)
		}
	}
	return r
}

func numericOIDs(names *mib.Table, c monitoring.SNMP) (_ monitoring.SNMP, err error) {
	for _, oid := range []*string{&c.Get, &c.Walk, &c.Labels} {
		numeric, failed := names.Resolve(*oid)
		*oid, err = numeric, cmp.Or(err, failed)
	}
	return c, err
}
