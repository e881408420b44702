package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits"
	"github.com/futago/futago/internal/resource/readonly"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/site/configdir"
)

// ReadLimited reads a file, or standard input for "-". It rejects an oversized one before
// parsing, which takes many times its size in memory.
func ReadLimited(name string) (b []byte, err error) {
	f := os.Stdin
	if name != "-" {
		if f, err = os.Open(name); err != nil {
			return nil, err
		}
		defer f.Close()
	}
	b, err = io.ReadAll(io.LimitReader(f, limits.FileBytes+1))
	if len(b) > limits.FileBytes {
		return nil, futago.Errorf(futago.CodeInvalid, "it exceeds the limit of %d MiB", limits.FileBytes>>20).WithAction("split it into several files")
	}
	return b, err
}

// ReadDefinitions reads a file of objects to set. It refuses the output of a write that has no
// object, and names the command that prints one.
func ReadDefinitions(e *Env, name string) ([]byte, error) {
	text, err := ReadFile(name)
	if err != nil || !readonly.OnlyReport(yamljson.FirstFields(text)) {
		return text, err
	}
	noun := e.Command[:strings.LastIndex(e.Command, " ")+1]
	printer := noun + "show -o json"
	if strings.HasSuffix(e.Command, " import") {
		printer = noun + "export"
	}
	return nil, readonly.NoObject().WithAction("use the output of %s", printer)
}

// ReadObjectFiles returns the objects of all files, with their secret references resolved.
// validate may be nil.
func ReadObjectFiles[T any](e *Env, names []string, validate func(*T) error) (all []T, _ error) {
	var origins []string
	for _, name := range names {
		text, err := ReadDefinitions(e, name)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		list, err := configdir.Read[T](&e.Secrets, name, text)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		for _, v := range list {
			all, origins = append(all, v), append(origins, name)
		}
	}
	if err := e.Secrets.Check(e.Ctx, e.Warn); err != nil {
		return nil, err
	}
	for i := 0; validate != nil && i < len(all); i++ {
		if err := validate(&all[i]); err != nil {
			return nil, fmt.Errorf("%s: %w", origins[i], err)
		}
	}
	return all, nil
}

// ResolveDocument is for a file with one T that the manager parses. If the file has secret
// references, it returns JSON with their values. Otherwise it returns nil.
func ResolveDocument[T any](e *Env, name string, text []byte) ([]byte, error) {
	if !configdir.NeedsResolver(text) {
		return nil, nil
	}
	v, err := configdir.ReadOne[T](&e.Secrets, name, text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if err := e.Secrets.Check(e.Ctx, e.Warn); err != nil || !e.Secrets.Resolved() {
		return nil, err
	}
	return configdir.Encode(&v)
}

func (e *Env) StoredUnit(ctx context.Context, id futago.JobID) (futago.JobUnit, error) {
	cl, err := e.Client()
	if err != nil {
		return futago.JobUnit{}, err
	}
	defer cl.Close()
	return cl.JobUnit(ctx, id)
}

// ReadFile reads a file, or standard input for "-".
func ReadFile(name string) (b []byte, err error) {
	b, err = ReadLimited(name)
	if err != nil {
		return nil, futago.Errorf(futago.CodeInvalid, "the file cannot be read").Wrap(err)
	}
	return b, nil
}
