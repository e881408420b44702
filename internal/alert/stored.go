package alert

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/futago/futago/internal/replica/record"
)

// scanStep is how many stored documents a reader holds at a time.
const scanStep = 200

// eachDoc visits the documents in a range. They need not all be from the same commit.
func eachDoc(ctx context.Context, r record.Reader, class string, within record.Range, visit func(doc []byte) error) error {
	step := within
	for read := 0; within.Limit == 0 || read < within.Limit; read += step.Limit {
		step.Limit = scanStep
		if within.Limit > 0 {
			step.Limit = min(scanStep, within.Limit-read)
		}
		docs, err := r.Scan(ctx, class, step)
		if err != nil {
			return err
		}
		for _, d := range docs {
			if err := visit(d.Value); err != nil {
				return fmt.Errorf("%s %q: %w", class, d.Name, err)
			}
			if step.Descending {
				step.Before = d.Name
			} else {
				step.After = d.Name
			}
		}
		if len(docs) < step.Limit {
			break
		}
	}
	return nil
}

// eachDecoded visits all documents of a class.
func eachDecoded[T any](ctx context.Context, r record.Reader, class record.Class[T], visit func(*T)) error {
	return eachDoc(ctx, r, string(class), record.Range{}, func(doc []byte) error {
		v := new(T)
		if err := json.Unmarshal(doc, v); err != nil {
			return err
		}
		visit(v)
		return nil
	})
}

// EachOpenSubject visits the subjects of all open alerts. It decodes nothing else of them.
func EachOpenSubject(ctx context.Context, r record.Reader, visit func(Subject)) error {
	var head Alert
	return eachDoc(ctx, r, string(Live), record.Range{}, func(doc []byte) error {
		err := decodeHead(doc, &head)
		if err == nil && head.Open() {
			visit(head.Subject)
		}
		return err
	})
}

// EachOpen visits the open alerts of a source that have one of the names, or any name if
// there is none. It decodes no others.
func EachOpen(ctx context.Context, r record.Reader, source Source, names []string, visit func(*Alert)) error {
	field := []byte(`"source":"` + source + `"`)
	var head Alert
	return eachDoc(ctx, r, string(Live), record.Range{}, func(doc []byte) error {
		if !bytes.Contains(doc, field) {
			return nil
		}
		if err := decodeHead(doc, &head); err != nil {
			return err
		}
		named := len(names) == 0 || slices.Contains(names, head.Name)
		if head.Source != source || !named || !head.Open() {
			return nil
		}
		a := new(Alert)
		if err := json.Unmarshal(doc, a); err != nil {
			return err
		}
		visit(a)
		return nil
	})
}

// decodeHead decodes only the ID, subject and priority of a stored alert.
func decodeHead(doc []byte, head *Alert) error {
	*head = Alert{}
	return json.Unmarshal(headOf(doc), head)
}

// headOf returns those fields, which every release writes before the message. No text can imitate
// that field, because JSON escapes its quotes.
func headOf(doc []byte) []byte {
	fields, _, found := bytes.Cut(doc, []byte(`,"message":`))
	if !found {
		return doc
	}
	return slices.Concat(fields, []byte("}"))
}

// timesOf yields the times in a document's fields of this name, at any depth.
func timesOf(doc []byte, field string) iter.Seq[time.Time] {
	start := []byte(`"` + field + `":"`)
	return func(yield func(time.Time) bool) {
		for _, rest, found := bytes.Cut(doc, start); found; _, rest, found = bytes.Cut(rest, start) {
			value, _, _ := bytes.Cut(rest, []byte(`"`))
			var t time.Time
			if t.UnmarshalText(value) == nil && !yield(t) {
				return
			}
		}
	}
}
