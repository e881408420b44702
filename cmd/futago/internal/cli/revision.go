package cli

import (
	"encoding/json"
	"slices"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/resource/yamljson"
)

// WithRevision returns the client and the body of the request that replaces the settings at a path.
// The API requires a revision, so a file that names none gets the current one.
func WithRevision(e *Env, cl *client.Client, path string, file []byte, body any) (*client.Client, any, error) {
	if slices.Contains(yamljson.FirstFields(file), "revision") {
		return cl, body, nil
	}
	cl = cl.WithRevision()
	var stored, fields map[string]json.RawMessage
	if err := cl.WithStrongReads().Get(e.Ctx, path, nil, &stored); err != nil {
		return nil, nil, err
	}
	text, err := json.Marshal(body)
	if err != nil {
		return nil, nil, err
	}
	if json.Unmarshal(text, &fields) != nil || fields == nil {
		return cl, body, nil //nolint:nilerr // the API says what is wrong with it
	}
	fields["revision"] = stored["revision"]
	return cl, fields, nil
}
