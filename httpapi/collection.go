package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
)

// collection is how the routes of a kind reach its objects. A kind has no route whose function is nil.
type collection struct {
	// noun is the singular in operation IDs, if that is not the kind's name.
	noun string
	// readers and writers say who may read and change the objects.
	readers, writers rest.Need
	// key is the schema of the name in a path, if that is not the one of [Named].
	key *huma.Schema

	list         lister
	get          getter
	put, putMany setter
	patch        patcher // every kind with a PUT has a PATCH
	create       creator
	remove       remover
	// snapshot replaces get for ETags and the audit trail.
	snapshot snapshotFunc
}

// shown is an object, or the reply to a change, with masked secrets.
type shown struct {
	name, revision string
	value          any
}

// write is one change through a kind's routes.
type write struct {
	*API
	// to has the services within the limits of the caller's role.
	to   service.Services
	who  service.Actor
	name string
}

type lister struct {
	doc  string
	item reflect.Type
	// read may return more than within selects.
	read func(ctx context.Context, b service.Services, within record.Range) ([]shown, error)
	// option is a further query parameter, or nil. read gets its value from [optionOf].
	option *huma.Param
}

type getter struct {
	doc    string
	object reflect.Type
	read   func(ctx context.Context, b service.Services, name string) (shown, error)
}

type setter struct {
	// id is the operation's, if that is not the usual one.
	id, doc  string
	maxBytes int64
	// option is as in [lister].
	option *huma.Param
	// choices are the options of a change of one object.
	choices []*huma.Param
	// reply is nil for 204.
	request, reply reflect.Type
	write          func(ctx context.Context, w write, doc json.RawMessage) (shown, error)
}

type remover struct {
	doc   string
	write func(ctx context.Context, w write) error
	// options are each as in [lister].
	options []*huma.Param
}

// creator registers the POST of a kind whose objects no PUT creates. See [createWith].
type creator interface{ register(kindRoutes) }

func listWith[T any](doc string, read func(context.Context, service.Services, record.Range) ([]T, error), nameOf func(*T) string) lister {
	return lister{doc: doc, item: reflect.TypeFor[T](), read: func(ctx context.Context, b service.Services, within record.Range) ([]shown, error) {
		all, err := read(ctx, b, within)
		list := make([]shown, len(all))
		for i := range all {
			list[i] = shown{name: nameOf(&all[i]), value: &all[i]}
		}
		return list, err
	}}
}

func getWith[T any](doc string, read func(ctx context.Context, b service.Services, name string) (T, error)) getter {
	return getter{doc, reflect.TypeFor[T](), func(ctx context.Context, b service.Services, name string) (shown, error) {
		v, err := read(ctx, b, name)
		return shown{value: v}, err
	}}
}

// setWith completes s with a function that takes a T. Its reply is an R, or 204 if that is [nothing].
func setWith[T, R any](s setter, set func(context.Context, write, T) (R, error)) setter {
	s.request, s.reply = reflect.TypeFor[T](), reflect.TypeFor[R]()
	if s.reply == reflect.TypeFor[nothing]() {
		s.reply = nil
	}
	s.write = func(ctx context.Context, w write, doc json.RawMessage) (shown, error) {
		var v T
		if err := json.Unmarshal(doc, &v); err != nil {
			return shown{}, fieldProblem("body", err.Error())
		}
		reply, err := set(ctx, w, v)
		return shown{value: reply}, err
	}
	return s
}

// apply changes objects of a declared kind.
func (w write) apply(ctx context.Context, k resource.Kind, c resource.Change) ([]resource.Object, error) {
	info := k.Describe()
	if err := allows(callerOf(ctx), info.RoleFor(c.Set...)); err != nil {
		return nil, fmt.Errorf("%s: %w", info.AdminField, err)
	}
	if w.name != "" {
		c.IfMatch, c.IfNoneMatch = exchangeOf(ctx).Header("If-Match"), exchangeOf(ctx).Header("If-None-Match")
	}
	if k == sso.Providers && len(c.Set) > 0 {
		err := w.testProvider(ctx, c)
		if err != nil {
			return nil, err
		}
	}
	return w.to.Objects.ChangeObjects(ctx, w.who, k, c)
}

// keepExisting is the query parameter of [write.addMissing] and [createMissingToken].
const keepExisting = "keep_existing"

// addMissing sets the objects of a declared kind that do not exist, and plans again if one appears meanwhile.
func (w write) addMissing(ctx context.Context, k resource.Kind, docs []json.RawMessage) ([]resource.Object, error) {
	w.who.Request.Precondition = w.o.Services.Cluster.VerifyRead
	for {
		var missing []json.RawMessage
		for _, doc := range docs {
			name, err := k.Describe().NameOf(doc)
			if err == nil {
				_, err = w.to.Objects.GetObject(ctx, k, name)
			}
			if futago.CodeOf(err) == futago.CodeNotFound {
				missing = append(missing, doc)
			} else if err != nil {
				return nil, err
			}
		}
		added, err := w.apply(ctx, k, resource.Change{Set: missing, IfNoneMatch: "*"})
		if !errors.Is(err, resource.ErrPrecondition) || ctx.Err() != nil {
			return orEmpty(added), err
		}
	}
}

// declared returns the collection of a kind that needs nothing but its declaration.
func declared(k resource.Kind) collection {
	show := func(o resource.Object) shown { return shown{o.Name, o.Revision, o.Value} }
	list := func(ctx context.Context, b service.Services, within record.Range) ([]shown, error) {
		objects, err := b.Objects.ListObjects(ctx, k, within)
		list := make([]shown, len(objects))
		for i, o := range objects {
			list[i] = show(o)
		}
		return list, err
	}
	get := func(ctx context.Context, b service.Services, name string) (shown, error) {
		o, err := b.Objects.GetObject(ctx, k, name)
		return show(o), err
	}
	put := func(ctx context.Context, w write, doc json.RawMessage) (shown, error) {
		set, err := w.apply(ctx, k, resource.Change{Set: []json.RawMessage{doc}})
		if err != nil {
			return shown{}, err
		}
		return show(set[0]), nil
	}
	putMany := setWith(setter{maxBytes: record.MaxBytes}, func(ctx context.Context, w write, docs []json.RawMessage) ([]resource.Object, error) {
		if flagOf(ctx, keepExisting) {
			return w.addMissing(ctx, k, docs)
		}
		return w.apply(ctx, k, resource.Change{Set: docs})
	})
	putMany.option = &huma.Param{Name: keepExisting, Schema: &huma.Schema{Type: huma.TypeBoolean}, Description: "Set and return only the objects whose names are new."}
	putMany.request = reflect.SliceOf(k.Type())
	var patch patcher
	if k == monitoring.Monitors {
		patch.many = putMany
	}
	info := k.Describe()
	putOne := setter{doc: info.Doc, request: k.Type(), reply: k.Type(), write: put}
	remove := remover{doc: "Refused while another object refers to it, unless it is forced.", write: func(ctx context.Context, w write) error {
		_, err := w.apply(ctx, k, resource.Change{Remove: w.name})
		return err
	}}
	switch info.Class {
	case alert.ClassChannel:
		putOne = offeringRoute(putOne)
	case alert.Silences.Class:
		putOne, remove = offeringCalendar(putOne), removingCalendar(remove)
		patch.finish = dropAuthorOfOldComment
	case kinds.Calendars.Class:
		putOne = closingDates(putOne)
	}
	return collection{
		patch:   patch,
		readers: rest.Reads(info.Plural),
		writers: rest.Writes(info.Plural).As(info.Write),
		list:    lister{doc: "Sorted by name.", item: k.Type(), read: list},
		get:     getter{"", k.Type(), get},
		put:     putOne,
		putMany: putMany,
		remove:  remove,
	}
}
