package cli

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/resource/yamljson"
)

// WithRevision returns the context and the body of the request that replaces the settings at a path.
// The API requires a revision, so a file that names none gets the current one.
func WithRevision(e *Env, cl *client.Client, path string, file []byte, body any) (context.Context, any, error) {
	if slices.Contains(yamljson.FirstFields(file), "revision") {
		return e.Ctx, body, nil
	}
	ctx := client.WithRevision(e.Ctx)
	var stored, fields map[string]json.RawMessage
	if err := cl.Get(client.WithStrongReads(ctx), path, nil, &stored); err != nil {
		return nil, nil, err
	}
	text, err := json.Marshal(body)
	if err != nil {
		return nil, nil, err
	}
	if json.Unmarshal(text, &fields) != nil || fields == nil {
		return ctx, body, nil //nolint:nilerr // the API says what is wrong with it
	}
	fields["revision"] = stored["revision"]
	return ctx, fields, nil
}
