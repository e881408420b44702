package fleet

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strconv"

	"github.com/futago/futago/internal/futago"
)

// Delivery sends a served program to a node. It is a transfer, which every released agent can receive.
type Delivery struct {
	Node                    futago.FacilityID
	Name, SHA256, Directory string
}

// senderFormat stands for the run that sent the files. No run's name has a space.
const senderFormat = "served %s %s"

// Task returns the task of the run.
func (d Delivery) Task() (json.RawMessage, error) {
	return json.Marshal(futago.JobTask{Transfer: &futago.JobTransfer{
		Path: d.Name, Directory: d.Directory, Mode: "0700", Step: futago.JobReceive, Sender: fmt.Sprintf(senderFormat, d.Name, d.SHA256),
	}})
}

// DeliveryOf reports whether a transfer is a delivery.
func DeliveryOf(t *futago.JobTransfer) (d Delivery, ok bool) {
	_, err := fmt.Sscanf(t.Sender, senderFormat, &d.Name, &d.SHA256)
	return d, err == nil
}

// Part opens the list of a delivery, or a part that it names by its offset.
func (dirs Files) Part(d Delivery, part string) (io.ReadCloser, int64, error) {
	if part == "list" {
		doc, err := dirs.partList(d)
		return io.NopCloser(bytes.NewReader(doc)), int64(len(doc)), err
	}
	f, err := dirs.Open(d.Name)
	if err != nil {
		return nil, 0, err
	}
	offset, invalid := strconv.ParseInt(part, 16, 64)
	end, err := f.Seek(0, io.SeekEnd)
	if invalid != nil || err != nil || offset < 0 || offset >= end {
		_ = f.Close()
		return nil, 0, futago.Errorf(futago.CodeNotFound, "%s has no such part", d.Name)
	}
	size := min(futago.MaxFilePart, end-offset)
	return struct {
		io.Reader
		io.Closer
	}{io.NewSectionReader(f, offset, size), f}, size, nil
}

func (dirs Files) partList(d Delivery) ([]byte, error) {
	p, err := dirs.describe(d.Name)
	if err != nil {
		return nil, err
	}
	if p.SHA256 != d.SHA256 {
		return nil, futago.Errorf(futago.CodeConflict, "the leader serves another %s", d.Name).WithAction("compare futago agent packages on both managers")
	}
	type file struct {
		Name  string   `json:"name"`
		Size  int64    `json:"size"`
		Sum   string   `json:"sum"`
		Parts []string `json:"parts"`
	}
	f := file{Name: p.Name, Size: p.Size, Sum: p.SHA256}
	for offset := int64(0); offset < p.Size; offset += futago.MaxFilePart {
		f.Parts = append(f.Parts, fmt.Sprintf("%064x", offset))
	}
	return json.Marshal(map[string][]file{"files": {f}})
}
