// Package resourcetest helps to test configuration objects without a replica.
package resourcetest

import (
	"context"

	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

// Finder reads all objects of some kinds for each question.
func Finder(kinds []resource.Kind, r record.Reader) resource.Finder {
	return func(ctx context.Context, ask resource.Question) ([]resource.Target, error) {
		x := resource.NewIndex()
		for _, k := range kinds {
			docs, err := r.Scan(ctx, k.Describe().Class, record.Range{})
			if err != nil {
				return nil, err
			}
			for _, d := range docs {
				if k.Describe().Stores(d.Class, d.Name) {
					x.Put(k, d)
				}
			}
		}
		return ask(x), nil
	}
}
