// Command container packs a directory as Futago's container image, without a daemon. The archive is an
// OCI image layout that also has Docker's manifest, as docker save writes it, so Podman and Docker load it.
package main

import (
	"archive/tar"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

type options struct {
	layer, arch, version, out string
	created                   time.Time
}

func main() {
	var o options
	flag.StringVar(&o.layer, "layer", "", "the tar file of the image's file system")
	flag.StringVar(&o.arch, "arch", "amd64", "the program's architecture")
	flag.StringVar(&o.version, "version", "", "the program's version, which is also the tag")
	flag.StringVar(&o.out, "out", "", "the archive to write")
	created := flag.Int64("created", 0, "the image's time, in seconds since 1970")
	flag.Parse()
	o.created = time.Unix(*created, 0).UTC()
	if err := build(&o); err != nil {
		log.Fatal(err)
	}
}

func build(o *options) error {
	image, err := imageOf(o)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "futago-image")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	name := "localhost/futago:" + o.version
	path, err := layout.Write(dir, empty.Index)
	if err != nil {
		return err
	}
	names := map[string]string{"org.opencontainers.image.ref.name": name, "io.containerd.image.name": name}
	if err := path.AppendImage(image, layout.WithAnnotations(names)); err != nil {
		return err
	}
	if err := addDockerManifest(dir, image, name); err != nil {
		return err
	}
	return archive(dir, o)
}

// imageOf has Docker's media types, because only its configuration has a health check.
func imageOf(o *options) (v1.Image, error) {
	layer, err := tarball.LayerFromFile(o.layer)
	if err != nil {
		return nil, err
	}
	ports := map[string]struct{}{}
	for _, port := range []string{"7700/tcp", "7702/tcp", "5514/udp", "5514/tcp", "6514/tcp", "1162/udp", "8082/tcp", "8083/tcp"} {
		ports[port] = struct{}{}
	}
	base, err := mutate.ConfigFile(empty.Image, &v1.ConfigFile{
		Architecture: o.arch, OS: "linux", Created: v1.Time{Time: o.created}, RootFS: v1.RootFS{Type: "layers"},
		Config: v1.Config{
			Entrypoint: []string{"futago"},
			Cmd:        []string{"container"},
			Env:        []string{"PATH=/usr/bin", "HOME=/tmp"},
			User:       "65532:0", // Podman lets the group 0 send pings
			WorkingDir: "/data",
			Volumes:    map[string]struct{}{"/data": {}},
			Labels:     map[string]string{"org.opencontainers.image.title": "Futago", "org.opencontainers.image.version": o.version},
			Healthcheck: &v1.HealthConfig{
				Test: []string{"CMD", "futago", "container", "health"}, Interval: 30 * time.Second, Timeout: 10 * time.Second, StartPeriod: time.Minute, Retries: 3,
			},
			ExposedPorts: ports,
		},
	})
	if err != nil {
		return nil, err
	}
	return mutate.Append(base, mutate.Addendum{Layer: layer, History: v1.History{Created: v1.Time{Time: o.created}, CreatedBy: "make container"}})
}

func addDockerManifest(dir string, image v1.Image, name string) error {
	m, err := image.Manifest()
	if err != nil {
		return err
	}
	blob := func(d v1.Descriptor) string { return fmt.Sprintf("blobs/%s/%s", d.Digest.Algorithm, d.Digest.Hex) }
	text, err := json.Marshal(tarball.Manifest{{Config: blob(m.Config), RepoTags: []string{name}, Layers: []string{blob(m.Layers[0])}}})
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, "manifest.json"), text, 0o600)
}

// archive writes the files of a directory with fixed owners, modes and times, so that a build can be reproduced.
func archive(dir string, o *options) (err error) {
	blobs, err := filepath.Glob(filepath.Join(dir, "blobs/*/*"))
	if err != nil {
		return err
	}
	names := []string{"oci-layout", "index.json", "manifest.json"}
	for _, path := range blobs {
		names = append(names, path[len(dir)+1:])
	}
	out, err := os.Create(o.out)
	if err != nil {
		return err
	}
	w := tar.NewWriter(out)
	defer func() { err = errors.Join(err, w.Close(), out.Close()) }()
	for _, name := range names {
		content, err := os.ReadFile(filepath.Join(dir, name)) //nolint:gosec // its own file
		if err != nil {
			return err
		}
		if err := w.WriteHeader(&tar.Header{Name: name, Mode: 0o644, Size: int64(len(content)), ModTime: o.created}); err != nil {
			return err
		}
		if _, err := w.Write(content); err != nil {
			return err
		}
	}
	return nil
}
