package logs

import (
	"errors"
	"io"
	"io/fs"
	"os"
)

// seekable is content that can be read in any order.
type seekable interface {
	io.ReadSeeker
	io.ReaderAt
}

type logFile interface {
	fs.File
	seekable
}

// fileSystem is Options.FS, or the operating system's if that is nil.
type fileSystem struct{ fs fs.FS }

func (f fileSystem) expand(paths []string) ([]string, []error) {
	if hasOSFiles && f.fs == nil {
		return expand(paths)
	}
	return paths, nil
}

func (f fileSystem) stat(path string) (fs.FileInfo, error) {
	if f.fs == nil {
		return os.Stat(path)
	}
	return fs.Stat(f.fs, path)
}

func (f fileSystem) open(path string) (logFile, error) {
	if f.fs == nil {
		return os.Open(path)
	}
	file, err := f.fs.Open(path)
	if err != nil {
		return nil, err
	}
	if file, ok := file.(logFile); ok {
		return file, nil
	}
	return nil, errors.Join(errors.New("the file does not support Seek and ReadAt"), file.Close())
}
