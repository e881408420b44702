package catalog

import (
	"context"
	"encoding/json"
	"reflect"

	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/text/lazy"
)

// commandField spares the decoding of objects without a command.
var commandField = lazy.MustCompile(`"(?:command|script)":`)

// findCommandPasswords names some of the objects that an earlier release has stored with a password in a command.
func findCommandPasswords(ctx context.Context, r *task.Replica) (objects []string, _ error) {
	for _, k := range kinds.All {
		if k == kinds.Nodes || k == kinds.Scopes {
			continue
		}
		info := k.Describe()
		docs, err := r.Records().Scan(ctx, info.Class, record.Range{})
		if err != nil {
			return nil, err
		}
		for _, d := range docs {
			if len(objects) == maxNamed || !info.Stores(d.Class, d.Name) || !commandField().Match(d.Value) {
				continue
			}
			v := reflect.New(k.Type())
			if json.Unmarshal(d.Value, v.Interface()) == nil && resource.CheckCommands(v) != nil {
				objects = append(objects, info.Name+" "+d.Name)
			}
		}
	}
	return objects, nil
}
