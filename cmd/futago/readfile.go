package main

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

// readLimited reads a file, or standard input for "-". It rejects an oversized one before
// parsing, which takes many times its size in memory.
func readLimited(name string) (b []byte, err error) {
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

// readDefinitions reads a file of objects to set. It refuses the output of a write that has no
// object, and names the command that prints one.
func readDefinitions(e *env, name string) ([]byte, error) {
	text, err := readFile(name)
	if err != nil || !readonly.OnlyReport(yamljson.FirstFields(text)) {
		return text, err
	}
	noun := e.command[:strings.LastIndex(e.command, " ")+1]
	printer := noun + "show -o json"
	if strings.HasSuffix(e.command, " import") {
		printer = noun + "export"
	}
	return nil, readonly.NoObject().WithAction("use the output of %s", printer)
}

// readObjectFiles returns the objects of all files, with their secret references resolved.
// validate may be nil.
func readObjectFiles[T any](e *env, names []string, validate func(*T) error) (all []T, _ error) {
	var origins []string
	for _, name := range names {
		text, err := readDefinitions(e, name)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		list, err := configdir.Read[T](&e.secrets, name, text)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		for _, v := range list {
			all, origins = append(all, v), append(origins, name)
		}
	}
	if err := e.secrets.Check(e.ctx); err != nil {
		return nil, err
	}
	for i := 0; validate != nil && i < len(all); i++ {
		if err := validate(&all[i]); err != nil {
			return nil, fmt.Errorf("%s: %w", origins[i], err)
		}
	}
	return all, nil
}

// resolveDocument is for a file with one T that the manager parses. If the file has secret
// references, it returns JSON with their values. Otherwise it returns nil.
func resolveDocument[T any](e *env, name string, text []byte) ([]byte, error) {
	if !configdir.NeedsResolver(text) {
		return nil, nil
	}
	v, err := configdir.ReadOne[T](&e.secrets, name, text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if err := e.secrets.Check(e.ctx); err != nil || !e.secrets.Resolved() {
		return nil, err
	}
	return configdir.Encode(&v)
}

func (e *env) storedUnit(ctx context.Context, id futago.JobID) (futago.JobUnit, error) {
	cl, err := e.client()
	if err != nil {
		return futago.JobUnit{}, err
	}
	defer cl.Close()
	return cl.JobUnit(ctx, id)
}
