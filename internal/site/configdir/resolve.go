package configdir

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/secretvar"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/text/secretref"
	"github.com/futago/futago/internal/text/textfile"
)

// Resolver reads the files of one command, and resolves their secret references. The objects
// may be used only after [Resolver.Check] has succeeded.
type Resolver struct {
	// StoredUnit returns a job unit that no file defines. Only the unit knows which variables of a start are secret.
	StoredUnit func(context.Context, futago.JobID) (futago.JobUnit, error)

	// values are the resolved secrets.
	values []string
	// problems has a line for each reference that cannot be used.
	problems []string
	// padded has a warning for each secret file whose text begins or ends with a space.
	padded []string
	// unchecked are the files that Check has yet to see.
	unchecked []resolvedFile
	// units has the names of each known unit's secret variables.
	units map[futago.JobID][]string
}

// resolvedFile is a file that has references or placeholders, or whose encoding was detected.
type resolvedFile struct {
	name string
	list reflect.Type
	// written is the JSON of its objects with a token for each reference, and resolved has the secrets instead.
	written, resolved json.RawMessage
	// references are by token.
	references map[string]secretref.Reference
	// isGuessed says that its encoding was detected.
	isGuessed bool
}

var (
	// placeholder is how shells and other tools name a variable.
	placeholder = regexp.MustCompile(`\$\{(\w+)[^{}]*\}`)
	// referenceKey finds at least the keys of all references.
	referenceKey = regexp.MustCompile(`(env|file)["']?\s*:`)
)

// NeedsResolver reports whether a file may have a reference, a placeholder or a misread secret. It does not parse the file.
func NeedsResolver(file []byte) bool {
	text, _ := textfile.Decode(file) // the parser reports the error
	return strings.Contains(text, "${") || referenceKey.MatchString(text) || textfile.IsGuessed(file)
}

// Read returns the objects in the text of the file at path, which is "-" for standard input.
func Read[T any](r *Resolver, path string, text []byte) ([]T, error) {
	var list []T
	err := r.ReadList(path, text, reflect.ValueOf(&list).Elem())
	return list, err
}

// ReadList is [Read] into an empty slice whose type is known only at run time.
func (r *Resolver) ReadList(path string, text []byte, list reflect.Value) error {
	f := resolvedFile{name: path, list: list.Type(), references: map[string]secretref.Reference{}}
	f.isGuessed = textfile.IsGuessed(text)
	var pairs []string
	prefix := newKey()
	err := yamljson.ReadWithReferences(text, list, func(ref secretref.Reference) string {
		token := fmt.Sprint(prefix, "-", len(f.references))
		f.references[token] = ref
		value, _ := json.Marshal(r.resolve(path, ref)) // strings always encode
		pairs = append(pairs, strconv.Quote(token), string(value))
		return token
	})
	if err != nil {
		return err
	}
	units, _ := reflect.TypeAssert[[]futago.JobUnit](list)
	for i := range units {
		r.learnUnit(&units[i])
	}
	if len(pairs) == 0 && !NeedsResolver(text) {
		return nil
	}
	f.written, err = encode(list.Addr())
	if err != nil {
		return futago.Errorf(futago.CodeInvalid, "a value cannot be used").Wrap(err)
	}
	f.resolved = json.RawMessage(strings.NewReplacer(pairs...).Replace(string(f.written)))
	r.unchecked = append(r.unchecked, f)
	list.SetZero()
	return json.Unmarshal(f.resolved, list.Addr().Interface())
}

// resolve returns the string that a reference stands for, and records what is missing.
func (r *Resolver) resolve(path string, ref secretref.Reference) string {
	around := []string{"", ""}
	if ref.In != "" {
		around = strings.Split(ref.In, futago.Masked)
	}
	read := secretFromEnv
	if len(ref.File) > 0 {
		read = func(name string) (string, error) { return secretFromFile(filepath.Dir(path), name) }
	}
	var text strings.Builder
	text.WriteString(around[0])
	for i, source := range slices.Concat(ref.Env, ref.File) {
		value, err := read(source)
		if err != nil {
			r.problems = append(r.problems, fmt.Sprintf("%s: line %d: %v", path, ref.Line, err))
		}
		if len(ref.File) > 0 && value != strings.Trim(value, " \t") {
			r.padded = append(r.padded, fmt.Sprintf("%s: line %d: the spaces at the start or end of %s are part of the secret", path, ref.Line, source))
		}
		r.values = append(r.values, value)
		text.WriteString(value + around[i+1])
	}
	return text.String()
}

// Check returns one error for all references that are missing, or else for all whose value
// the cluster would not seal. It refuses a placeholder in a secret, and warns of spaces around one.
func (r *Resolver) Check(ctx context.Context, warn func(string)) error {
	files := r.unchecked
	r.unchecked = nil
	defer func() { r.problems = nil }()
	if len(r.problems) > 0 {
		return listError("secrets are missing, so nothing was changed", r.problems)
	}
	for _, text := range r.padded {
		warn(text)
	}
	r.padded = nil
	for _, f := range files {
		if err := r.checkFile(ctx, f); err != nil {
			return fmt.Errorf("%s: %w", f.name, err)
		}
	}
	if len(r.problems) > 0 {
		return listError("these references would be stored and shown in clear, so nothing was changed; futago help --manual access says what is a secret", r.problems)
	}
	return nil
}

func listError(title string, lines []string) error {
	return futago.Errorf(futago.CodeInvalid, "%s:\n  %s", title, strings.Join(lines, "\n  "))
}

// checkFile compares each string as it is written with how the cluster would show it.
func (r *Resolver) checkFile(ctx context.Context, f resolvedFile) error {
	shown, err := r.shownStrings(ctx, f)
	if err != nil {
		return err
	}
	for _, written := range stringsOf(f.written) {
		ref, isReference := f.references[written.text]
		if isReference && !hides(shown[written.path], ref) {
			r.problems = append(r.problems, fmt.Sprintf("%s: line %d: %s", f.name, ref.Line, written.label))
		}
		if err := textfile.CheckSecret(written.text, shown[written.path]); err != nil && f.isGuessed {
			return fmt.Errorf("%s: %w", written.label, err)
		}
		for _, m := range placeholder.FindAllStringSubmatch(written.text, -1) {
			if !strings.Contains(shown[written.path], m[0]) {
				return futago.Errorf(futago.CodeInvalid, "%s: ${%s} would be stored as the secret itself", written.label, m[1]).
					WithAction("to read the variable, write {env: %s}", m[1])
			}
		}
	}
	return nil
}

// hides reports whether the masked form of a reference's string leaves out its secrets.
func hides(masked string, ref secretref.Reference) bool {
	if ref.In == "" {
		return strings.Contains(masked, futago.Masked)
	}
	return masked == ref.In || masked == futago.Masked
}

// shownStrings returns the strings of a file by path, with their secrets masked.
func (r *Resolver) shownStrings(ctx context.Context, f resolvedFile) (_ map[string]string, failure error) {
	list := reflect.New(f.list)
	if err := json.Unmarshal(f.resolved, list.Interface()); err != nil {
		return nil, err
	}
	isSecret := func(start *futago.JobStart, variable string) bool {
		if failure == nil {
			failure = r.fetchUnit(ctx, start.Unit)
		}
		return slices.Contains(r.units[start.Unit], variable)
	}
	replaceSecrets(list.Elem(), isSecret, toMask)
	if failure != nil && len(f.references) > 0 { // a mere warning is no reason to fail
		return nil, failure
	}
	doc, err := json.Marshal(list.Interface())
	shown := map[string]string{}
	for _, s := range stringsOf(doc) {
		shown[s.path] = s.text
	}
	return shown, err
}

func (r *Resolver) fetchUnit(ctx context.Context, id futago.JobID) error {
	_, known := r.units[id]
	if known || r.StoredUnit == nil {
		return nil
	}
	u, err := r.StoredUnit(ctx, id)
	if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
		return err
	}
	u.ID = id
	r.learnUnit(&u)
	return nil
}

func (r *Resolver) learnUnit(u *futago.JobUnit) {
	var names []string
	for _, v := range secretvar.Declared(*u).Variables {
		if v.Type == futago.JobTypeSecret {
			names = append(names, v.Name)
		}
	}
	if r.units == nil {
		r.units = map[futago.JobID][]string{}
	}
	r.units[u.ID] = names
}

// Resolved reports whether any file had a reference.
func (r *Resolver) Resolved() bool { return len(r.values) > 0 }
