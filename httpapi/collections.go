package httpapi

import (
	"context"
	"errors"
	"reflect"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/event/community"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/mergepatch"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
)

// ownCollections has the kinds that their own services change, or that have their own operation IDs or replies.
var ownCollections = map[resource.Kind]collection{
	kinds.Nodes: nodeCollection(), kinds.Scopes: scopeCollection(),
	kinds.Users: userCollection(), kinds.Tokens: tokenCollection(),
	kinds.JobQueues: queueCollection(), kinds.JobUnits: unitCollection(), kinds.Triggers: triggerCollection(),
	kinds.Groups: groupCollection(), kinds.Calendars: calendarCollection(),
	kinds.IntakeSettings: intakeCollection(), kinds.Registration: registrationCollection(),
}

// anyKey is the key of kinds that answer 404, not 422, for a name that none can have.
func anyKey() *huma.Schema {
	return &huma.Schema{Type: huma.TypeString, MaxLength: new(maxNameLength)}
}

func defineMany[T any](id string, set func(service.Jobs, context.Context, service.Actor, []T) ([]string, error)) setter {
	return setWith(setter{id: id, maxBytes: maxUnitBytes}, func(ctx context.Context, w write, list []T) (PutUnit, error) {
		warnings, err := set(w.to.Jobs, ctx, w.who, list)
		return PutUnit{orEmpty(warnings)}, err
	})
}

func nodeCollection() collection {
	return collection{
		readers: rest.Reads("nodes"), writers: rest.Writes("nodes"),
		key: anyKey(),
		list: lister{
			doc: "Sorted by ID, with secrets masked.", item: reflect.TypeFor[NodeView](), read: listNodes,
			option: &huma.Param{Name: "scope", Schema: anyKey(), Description: "Only the nodes of this scope and of the scopes below it, or this node."},
		},
		get: getter{"", reflect.TypeFor[NodeView](), getNode},
		snapshot: func(ctx context.Context, b service.Services, id string) (resource.Object, error) {
			return maskedSnapshot(findNode(ctx, b, id))
		},
		put: setWith(setter{}, func(ctx context.Context, w write, n NodeView) (Imported, error) {
			return putNodes(ctx, w, []NodeView{n})
		}),
		patch: patcher{blank: mergepatch.Object{"platform": futago.PlatformOther}, many: setWith(setter{}, putNodes), finish: patchTemplates},
		remove: remover{
			doc: "It leaves its scopes and the lists that name it, and the monitors, rules and overrides for only this node go with it. Its events stay. " +
				"With declarative, such objects refuse the removal instead, except its silences and the monitors of its templates.",
			write: func(ctx context.Context, w write) error { return w.remove(ctx, w.who, w.name, false) },
		},
	}
}

func putNodes(ctx context.Context, w write, nodes []NodeView) (Imported, error) {
	out, err := w.edit(ctx, w.who, func(e *node.Edit) error {
		if w.who.Request.CreatesScopes {
			x, err := w.o.Services.Nodes.Repository(ctx)
			if err != nil {
				return err
			}
			if err := addScopes(e, x, nil, nodes...); err != nil {
				return err
			}
		}
		for _, n := range nodes {
			err := e.PutNode(n.Node)
			if err == nil && n.Scopes != nil {
				err = e.Join(n.ID, *n.Scopes)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
	return out.Body, err
}

func scopeCollection() collection {
	return collection{
		readers: rest.Reads("nodes"), writers: rest.Writes("nodes"),
		key:  anyKey(),
		list: listWith("Built-in ones too, without their members.", listScopes, func(s *ScopeView) string { return string(s.ID) }),
		get:  getWith("With its own members, as it can be sent back.", findScope),
		put: setWith(setter{doc: "Its nodes are its own members, without those of the scopes below it.", maxBytes: maxScopeBytes},
			func(ctx context.Context, w write, s futago.Scope) (Imported, error) {
				out, err := w.edit(ctx, w.who, func(e *node.Edit) error { return e.PutScope(s) })
				return out.Body, err
			}),
		patch:  scopePatcher(),
		remove: remover{doc: "Its nodes stay. It must have no scopes below it.", write: func(ctx context.Context, w write) error { return w.remove(ctx, w.who, w.name, true) }},
	}
}

func userCollection() collection {
	return collection{
		readers: rest.Only(futago.RoleAdmin), writers: rest.Only(futago.RoleAdmin),
		key:  anyKey(),
		list: listWith("Without passwords.", listUsers, func(u *UserView) string { return u.Name }),
		get: getWith("Without the password.", func(ctx context.Context, b service.Services, name string) (UserView, error) {
			u, err := b.Accounts.User(ctx, name)
			return viewOf(u), err
		}),
		snapshot: userSnapshot,
		put: setWith(setter{
			id: "change-user", choices: tokenChoices(),
			doc: "The user must exist, and what is left out stays. A new password ends the user's sessions. To demote or disable a user who has created API tokens, say what becomes of them.",
		}, changeUser),
		create: createWith("The name must be new.", createUser, nil),
		remove: remover{
			doc: "The last admin cannot be removed. If the user has created API tokens, say what becomes of them.", write: removeUser,
			options: tokenChoices(),
		},
	}
}

func tokenCollection() collection {
	return collection{
		readers: rest.Only(futago.RoleAdmin), writers: rest.Only(futago.RoleAdmin),
		key:  anyKey(),
		list: listWith("Without their secrets.", listTokens, func(t *TokenView) string { return t.ID }),
		get: getWith("Without its secret.", func(ctx context.Context, b service.Services, id string) (TokenView, error) {
			t, err := b.Accounts.Token(ctx, id)
			return viewOfToken(t), err
		}),
		create: createWith("The token is shown once.", createMissingToken, &huma.Param{
			Name: keepExisting, Schema: &huma.Schema{Type: huma.TypeBoolean},
			Description: "If a valid token has this name, create none, and return its ID without a secret and with the status 200.",
		}),
		remove: remover{doc: "It is refused from then on, and its live streams end within seconds.", write: func(ctx context.Context, w write) error {
			return w.to.Accounts.DeleteToken(ctx, w.who, w.name)
		}},
	}
}

func queueCollection() collection {
	return collection{
		readers: rest.Reads("job-queues"), writers: rest.Writes("job-queues"),
		noun: "job-queue",
		list: listWith("A queue limits how many of its jobs run concurrently.", func(ctx context.Context, b service.Services, _ record.Range) ([]futago.JobQueue, error) {
			return b.Jobs.JobQueues(ctx)
		}, func(q *futago.JobQueue) string { return q.Name }),
		get: getWith("", findQueue),
		put: setWith(setter{doc: "Running jobs continue."}, func(ctx context.Context, w write, q QueuePlaces) (nothing, error) {
			return nothing{}, w.to.Jobs.PutJobQueue(ctx, w.who, futago.JobQueue{Name: w.name, Places: q.Places})
		}),
		remove: remover{doc: "Rejected while a unit uses it.", write: func(ctx context.Context, w write) error { return w.to.Jobs.DeleteJobQueue(ctx, w.who, w.name) }},
	}
}

const revisionDoc = " With a revision in the body, the response is 409 if the object has changed since."

func unitCollection() collection {
	return collection{
		readers: rest.Reads("jobs"), writers: rest.Writes("jobs"),
		noun: "jobs", key: jobSchema{}.Schema(nil),
		list: listWith("Without their jobs.", func(ctx context.Context, b service.Services, within record.Range) ([]futago.JobUnitHead, error) {
			return b.Jobs.JobUnits(ctx, within)
		}, func(u *futago.JobUnitHead) string { return string(u.ID) }),
		get: getWith("", func(ctx context.Context, b service.Services, id string) (futago.JobUnit, error) {
			return b.Jobs.JobUnit(ctx, futago.JobID(id))
		}),
		put: setWith(setter{doc: "Running sessions keep the previous definition." + revisionDoc, maxBytes: maxUnitBytes},
			func(ctx context.Context, w write, u futago.JobUnit) (PutUnit, error) {
				doubts, err := w.to.Jobs.SetJobUnits(ctx, w.who, []futago.JobUnit{u})
				return PutUnit{orEmpty(doubts)}, err
			}),
		putMany: defineMany("set-units", service.Jobs.SetJobUnits),
		remove: remover{doc: "Its sessions continue, and stay in the history.", write: func(ctx context.Context, w write) error {
			return w.to.Jobs.DeleteJobUnit(ctx, w.who, futago.JobID(w.name))
		}},
	}
}

func triggerCollection() collection {
	return collection{
		readers: rest.Reads("triggers"), writers: rest.Writes("triggers"),
		list: listWith("Each with when it is due next, the last session that it started, and what prevents it from starting any.",
			func(ctx context.Context, b service.Services, within record.Range) ([]futago.TriggerStatus, error) {
				return b.Jobs.Triggers(ctx, within)
			}, func(t *futago.TriggerStatus) string { return t.Name }),
		get: getWith("", func(ctx context.Context, b service.Services, name string) (futago.Trigger, error) {
			return b.Jobs.Trigger(ctx, name)
		}),
		put: setWith(setter{doc: "It has one of schedule, event and file. The unit, the calendar and the nodes that it names must exist." + revisionDoc},
			func(ctx context.Context, w write, t futago.Trigger) (nothing, error) {
				_, err := w.to.Jobs.SetTriggers(ctx, w.who, []futago.Trigger{t})
				return nothing{}, err
			}),
		putMany: defineMany("", service.Jobs.SetTriggers),
		remove:  remover{doc: "Sessions that it has started continue.", write: func(ctx context.Context, w write) error { return w.to.Jobs.DeleteTrigger(ctx, w.who, w.name) }},
	}
}

func groupCollection() collection {
	const putDoc = "A new group starts automatically unless it is manual. A running group continues, and its host applies the changes. " +
		"Only an admin may do this, because the managers' hosts run the group's commands as root." + revisionDoc
	return collection{
		readers: rest.Reads("groups"), writers: rest.Only(futago.RoleAdmin),
		list: listWith("Each with its state, its status on each host, and its problems. The first one, "+futago.ManagersGroup+", is built in: "+
			"the managers' service with its floating addresses, which runs with the leader.", func(ctx context.Context, b service.Services, _ record.Range) ([]futago.GroupStatus, error) {
			return b.Groups.Groups(ctx)
		}, func(g *futago.GroupStatus) string { return g.Name }),
		get: getWith("", func(ctx context.Context, b service.Services, name string) (futago.Group, error) {
			return b.Groups.Group(ctx, name)
		}),
		put: setWith(setter{doc: putDoc}, func(ctx context.Context, w write, g futago.Group) (nothing, error) {
			return nothing{}, w.to.Groups.SetGroups(ctx, w.who, []futago.Group{g})
		}),
		putMany: setWith(setter{maxBytes: maxUnitBytes}, func(ctx context.Context, w write, list []futago.Group) (PutUnit, error) {
			return PutUnit{[]string{}}, w.to.Groups.SetGroups(ctx, w.who, list)
		}),
		remove: remover{doc: "It must be stopped first.", write: func(ctx context.Context, w write) error { return w.to.Groups.DeleteGroup(ctx, w.who, w.name) }},
	}
}

func calendarCollection() collection {
	c := declared(kinds.Calendars)
	c.list = listWith("Each with whether it is in its operating hours, and when that changes.", func(ctx context.Context, b service.Services, _ record.Range) ([]futago.CalendarState, error) {
		return b.Calendars.Calendars(ctx)
	}, func(c *futago.CalendarState) string { return c.Name })
	return c
}

const settingsDoc = "Send the revision that you read: if it is not the current one, the response is 409. Each change advances it."

func intakeCollection() collection {
	read := func(ctx context.Context, b service.Services, role futago.Role) (futago.IntakeSettings, error) {
		s, err := b.Events.IntakeSettings(ctx)
		return community.Settings(role, masked(s)), err
	}
	return collection{
		readers: rest.Reads("settings"), writers: rest.Writes("settings"),
		noun: "intake-settings",
		get: getWith("", func(ctx context.Context, b service.Services, _ string) (futago.IntakeSettings, error) {
			return read(ctx, b, callerOf(ctx).role)
		}),
		snapshot: func(ctx context.Context, b service.Services, _ string) (resource.Object, error) {
			return snapshot(read(ctx, b, futago.RoleViewer))
		},
		put: setWith(setter{doc: settingsDoc}, func(ctx context.Context, w write, want futago.IntakeSettings) (futago.IntakeSettings, error) {
			if err := w.checkSecrets(ctx, want); err != nil {
				return want, err
			}
			s, err := w.to.Events.PutIntakeSettings(ctx, w.who, want)
			if futago.CodeOf(err) == futago.CodeConflict && !errors.Is(err, resource.ErrPrecondition) {
				return s, futago.Errorf(futago.CodeConflict, "the settings have changed since revision %d", want.Revision).
					WithAction("read them again (GET %s), make your change there, and send that", settingsPath).Wrap(err)
			}
			return masked(s), err
		}),
	}
}

func registrationCollection() collection {
	return collection{
		readers: rest.Reads("settings"), writers: rest.Writes("settings"),
		noun: "registration",
		get: getWith("These rules create nodes for agent hosts that match no node.", func(ctx context.Context, b service.Services, _ string) (futago.Registration, error) {
			r, err := b.Nodes.Registration(ctx)
			r.Rules = orEmpty(r.Rules)
			return r, err
		}),
		put: setWith(setter{doc: settingsDoc}, func(ctx context.Context, w write, r futago.Registration) (futago.Registration, error) {
			return w.to.Nodes.PutRegistration(ctx, w.who, r)
		}),
	}
}
