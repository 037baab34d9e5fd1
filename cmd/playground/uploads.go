package main

import (
	"bytes"
	"io/fs"
	"time"
)

// uploads is a file system of the logs that the user chose, by name. It has no directories: those of fstest.MapFS would add to
// the download.
type uploads map[string]*upload

func (all uploads) Open(name string) (fs.File, error) {
	u := all[name]
	if u == nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
	}
	return openUpload{bytes.NewReader(u.data), u}, nil
}

// upload is a file with its own fs.FileInfo.
type upload struct {
	name     string
	data     []byte
	modified time.Time
}

func (u *upload) Name() string       { return u.name }
func (u *upload) Size() int64        { return int64(len(u.data)) }
func (u *upload) Mode() fs.FileMode  { return 0 }
func (u *upload) ModTime() time.Time { return u.modified }
func (u *upload) IsDir() bool        { return false }
func (u *upload) Sys() any           { return nil }

type openUpload struct {
	*bytes.Reader
	info *upload
}

func (f openUpload) Stat() (fs.FileInfo, error) { return f.info, nil }
func (f openUpload) Close() error               { return nil }
