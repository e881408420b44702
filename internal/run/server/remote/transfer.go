package remote

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/bytetext"
)

// file is an item of the list that a sending agent stores with the parts of a transfer.
type file struct {
	Name  string   `json:"name"`
	Size  int64    `json:"size"`
	Mode  uint64   `json:"mode"`
	Sum   string   `json:"sum"`
	Parts []string `json:"parts"`
}

// transferOf returns the zero value for a command.
func transferOf(o *futago.RunOrder) (none futago.JobTransfer, _ error) {
	var t futago.JobTask
	if o.Task == nil {
		return none, nil
	}
	if json.Unmarshal(o.Task, &t) != nil || t.Transfer == nil || t.Transfer.Step != futago.JobReceive {
		return none, errors.New("this kind of job needs an agent; without one, a node can only run commands and receive files")
	}
	return *t.Transfer, nil
}

func (w *worker) receive(ctx context.Context) futago.RunResult {
	if err := w.uploadAll(ctx); err != nil {
		return futago.RunResult{End: futago.RunExited, ExitCode: -1, Detail: err.Error()}
	}
	return futago.RunResult{End: futago.RunExited}
}

func (w *worker) uploadAll(ctx context.Context) error {
	t, err := transferOf(&w.order)
	if err != nil {
		return err
	}
	part, err := w.o.File(ctx, w.name, "list")
	if err != nil {
		return err
	}
	defer part.Close()
	var list struct{ Files []file }
	if err := json.NewDecoder(part).Decode(&list); err != nil {
		return fmt.Errorf("the list of files is damaged: %w", err)
	}
	for _, f := range list.Files {
		if strings.Trim(f.Name, ".") == "" || strings.ContainsAny(f.Name, "/\x00") {
			return fmt.Errorf("%q is not a valid file name in UTF-8", f.Name)
		}
		f.Mode &= 0o777
		if t.Mode != "" {
			if f.Mode, err = strconv.ParseUint(t.Mode, 8, 12); err != nil {
				return fmt.Errorf("%q is not a valid mode", t.Mode)
			}
		}
		// Verify first, so that a damaged copy replaces nothing.
		sum := sha256.New()
		if err := w.copyParts(ctx, sum, f); err != nil {
			return err
		}
		if hex.EncodeToString(sum.Sum(nil)) != f.Sum {
			return fmt.Errorf("the manager's copy of %s is damaged; restart the transfer", f.Name)
		}
		content, pipe := io.Pipe()
		go func() { pipe.CloseWithError(w.copyParts(ctx, pipe, f)) }()
		path, err := w.host.upload(ctx, bytetext.Decode(t.Directory), f, content)
		_ = content.Close()
		if err != nil {
			return err
		}
		fmt.Fprintf(w.out.stdout(), "%s  %s\n", f.Sum, path)
	}
	return nil
}

func (w *worker) copyParts(ctx context.Context, to io.Writer, f file) error {
	for _, name := range f.Parts {
		if _, err := hex.DecodeString(name); err != nil {
			return fmt.Errorf("the list of files has the invalid part %.100q", name)
		}
		part, err := w.o.File(ctx, w.name, name)
		if err != nil {
			return err
		}
		_, err = io.Copy(to, part)
		if err := errors.Join(err, part.Close()); err != nil {
			return err
		}
	}
	return nil
}
