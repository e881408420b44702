package hinemos

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"
	"unique"
)

// Manager is the REST API of Hinemos 7.
type Manager struct {
	URL, User, Password string
}

const requestTimeout = 10 * time.Minute

// restReader keeps its first error, and then returns empty replies.
type restReader struct {
	Export
	client      http.Client
	base, token string
	left        io.LimitedReader
	settings    int
	err         error
}

// Read signs in and reads all settings. It changes nothing in Hinemos.
func (m Manager) Read(ctx context.Context) (*Export, error) {
	u, err := url.Parse(m.URL)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || u.User != nil {
		return nil, invalid("the manager's URL is not valid").WithAction("write it like http://hinemos:8080, without a user")
	}
	prefix, _, _ := strings.Cut(strings.TrimSuffix(u.Path, "/"), "/HinemosWeb")
	r := &restReader{base: u.Scheme + "://" + u.Host + prefix + "/HinemosWeb/api/", left: io.LimitedReader{N: maxBytes}}
	r.client = http.Client{Timeout: requestTimeout, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	credentials, _ := json.Marshal(map[string]string{"userId": m.User, "password": m.Password}) // strings always encode
	login := r.call(ctx, http.MethodPost, "access/login", credentials).child("")
	r.token = login.child("token").word("tokenId")
	if r.token == "" && r.err == nil {
		return nil, invalid("%s did not answer the sign-in with a token", u.Host)
	}
	r.repository(ctx)
	r.platform(ctx, login.child("managerInfo").word("timeZoneOffset"))
	r.monitors(ctx)
	r.jobs(ctx)
	err, r.err = r.err, nil
	if r.token != "" {
		r.get(ctx, "access/logout") // the token also expires
	}
	r.unread = append(r.unread, [2]string{"REST API", "only what this user may see is read, and no settings of set-up, cloud, RPA, hub, reports or node maps"})
	return &r.Export, err
}

// get returns the entries of a list, or one object.
func (r *restReader) get(ctx context.Context, path string) []*element {
	return r.call(ctx, http.MethodGet, path, nil).children
}

func (r *restReader) call(ctx context.Context, method, path string, body []byte) *element {
	reply := &element{}
	if r.err != nil {
		return reply
	}
	service, _, _ := strings.Cut(path, "/")
	address := r.base + strings.ToUpper(service[:1]) + service[1:] + "RestEndpoints/" + path
	if err := r.exchange(ctx, method, address, body, reply); err != nil {
		r.err = invalid("Hinemos, %s: %v", path, err).WithAction("check the URL and the password, and use a member of ADMINISTRATORS on Hinemos 7")
		return &element{}
	}
	return reply
}

func (r *restReader) exchange(ctx context.Context, method, address string, body []byte, into *element) error {
	request, err := http.NewRequestWithContext(ctx, method, address, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("X-HinemosClientDatetimeFormat", "yyyy-MM-dd HH:mm:ss.SSS")
	if r.token != "" {
		request.Header.Set("Authorization", "Bearer "+r.token)
	}
	response, err := r.client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("the reply has status %d", response.StatusCode)
	}
	r.left.R = response.Body
	d := json.NewDecoder(&r.left)
	d.UseNumber()
	if err = r.value(d, into, "", 0); err != nil && r.left.N == 0 {
		return fmt.Errorf("the settings are larger than %d MiB", maxBytes>>20)
	}
	return err
}

// value adds a JSON value to an element. Each entry of an array becomes a child of the array's name.
func (r *restReader) value(d *json.Decoder, parent *element, name string, depth int) error {
	token, err := d.Token()
	if err != nil || token == nil {
		return err
	}
	r.settings++
	if r.settings > maxSettings || depth > 2*maxDepth {
		return errors.New("the reply has too many settings or levels")
	}
	open, nested := token.(json.Delim)
	if !nested {
		parent.set(name, code(name, fmt.Sprint(token)))
		return nil
	}
	if open == '{' {
		object := &element{name: name}
		parent.children = append(parent.children, object)
		parent = object
	}
	for d.More() {
		if open == '{' {
			if token, err = d.Token(); err != nil {
				return err
			}
			name = unique.Make(fmt.Sprint(token)).Value()
		}
		if err := r.value(d, parent, name, depth+1); err != nil {
			return err
		}
	}
	_, err = d.Token()
	return err
}
