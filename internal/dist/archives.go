package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"
)

const command = "./cmd/simulate"

// files holds the contents of an archive by path.
type files map[string][]byte

var validPlatform = regexp.MustCompile(`^([a-z0-9]+)/([a-z0-9]+)$`)

func parsePlatforms(list string) ([]platform, error) {
	var all []platform
	for name := range strings.FieldsSeq(strings.ReplaceAll(list, ",", " ")) {
		m := validPlatform.FindStringSubmatch(name)
		if m == nil {
			return nil, fmt.Errorf("invalid platform %q; write OS/ARCH, such as linux/amd64", name)
		}
		all = append(all, platform{m[1], m[2]})
	}
	return all, nil
}

func (p platform) program() string {
	if p.os == "windows" {
		return "simulate.exe"
	}
	return "simulate"
}

func buildArchives(dir, list string) (err error) {
	platforms, err := parsePlatforms(list)
	if err != nil {
		return err
	}
	r, err := currentRelease()
	if err != nil {
		return err
	}
	temp, err := os.MkdirTemp("", "simulate-dist-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(temp)) }()
	shared, err := documentation(r, temp)
	if err != nil {
		return err
	}
	site, err := playground(r)
	if err != nil {
		return err
	}
	for name, data := range site {
		shared["playground/"+name] = data
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for _, p := range platforms {
		contents, program := maps.Clone(shared), filepath.Join(temp, p.os, p.arch, p.program())
		if err := p.build(r, command, program); err != nil {
			return err
		}
		if contents[p.program()], err = os.ReadFile(program); err != nil {
			return err
		}
		if contents[noticesFile], err = notices(p, command); err != nil {
			return err
		}
		name, archive, err := pack(r, p, contents)
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(dir, name), archive, 0o644); err != nil {
			return err
		}
		fmt.Println(filepath.Join(dir, name))
	}
	return writeChecksums(dir)
}

// documentation returns the files that all platforms share. A build for this machine generates most of them.
func documentation(r release, temp string) (files, error) {
	host := platform{runtime.GOOS, runtime.GOARCH}
	program := filepath.Join(temp, host.program())
	if err := host.build(r, command, program); err != nil {
		return nil, err
	}
	all, err := sourceFiles(os.DirFS("."), "README.md", "ARCHITECTURE.md", "CONTRIBUTING.md", "docs", "scenarios")
	if err != nil {
		return nil, err
	}
	for shell, name := range map[string]string{"bash": "simulate.bash", "zsh": "_simulate", "fish": "simulate.fish", "powershell": "simulate.ps1"} {
		if all["completions/"+name], err = exec.Command(program, "completion", shell).Output(); err != nil {
			return nil, fmt.Errorf("simulate completion %s: %w", shell, err)
		}
	}
	if out, err := exec.Command(program, "man", temp).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("simulate man: %w: %s", err, out)
	}
	pages, err := fs.Glob(os.DirFS(temp), "*.1")
	for _, page := range pages {
		if all["man/man1/"+page], err = os.ReadFile(filepath.Join(temp, page)); err != nil {
			break
		}
	}
	return all, err
}

// sourceFiles returns the files below some paths of the repository, so that the README's links and examples work in
// an archive. It leaves out the Go code of these directories, but not that of examples.
func sourceFiles(repository fs.FS, roots ...string) (files, error) {
	all := files{}
	for _, root := range roots {
		err := fs.WalkDir(repository, root, func(name string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
			case entry.IsDir() && entry.Name() == "testdata":
				err = fs.SkipDir
			case !entry.IsDir() && (path.Ext(name) != ".go" || path.Dir(name) != root):
				all[name], err = fs.ReadFile(repository, name)
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

// pack returns the name and the bytes of an archive, which unpacks into one directory of the same name.
func pack(r release, p platform, contents files) (string, []byte, error) {
	base := fmt.Sprintf("simulate_%s_%s_%s", strings.TrimPrefix(r.version, "v"), p.os, p.arch)
	var entries []entry
	for _, name := range slices.Sorted(maps.Keys(contents)) {
		e := entry{base + "/" + name, 0o644, contents[name]}
		if name == p.program() {
			e.mode = 0o755
		}
		entries = append(entries, e)
	}
	extension, write := ".tar.gz", writeTar
	if p.os == "windows" {
		extension, write = ".zip", writeZip
	}
	var b bytes.Buffer
	err := write(&b, entries, r.time)
	return base + extension, b.Bytes(), err
}

type entry struct {
	path string
	mode fs.FileMode
	data []byte
}

func writeTar(w io.Writer, entries []entry, modified time.Time) error {
	compressed := gzip.NewWriter(w)
	archive := tar.NewWriter(compressed)
	for _, e := range entries {
		if err := archive.WriteHeader(&tar.Header{Name: e.path, Mode: int64(e.mode), Size: int64(len(e.data)), ModTime: modified}); err != nil {
			return err
		}
		if _, err := archive.Write(e.data); err != nil {
			return err
		}
	}
	return errors.Join(archive.Close(), compressed.Close())
}

func writeZip(w io.Writer, entries []entry, modified time.Time) error {
	archive := zip.NewWriter(w)
	for _, e := range entries {
		header := zip.FileHeader{Name: e.path, Method: zip.Deflate, Modified: modified}
		header.SetMode(e.mode)
		file, err := archive.CreateHeader(&header)
		if err != nil {
			return err
		}
		if _, err := file.Write(e.data); err != nil {
			return err
		}
	}
	return archive.Close()
}

// writeChecksums lists every archive in dir for sha256sum, so that platforms can be built one at a time.
func writeChecksums(dir string) error {
	names, err := fs.Glob(os.DirFS(dir), "simulate_*")
	if err != nil {
		return err
	}
	var sums []byte
	for _, name := range names {
		if !strings.HasSuffix(name, ".tar.gz") && !strings.HasSuffix(name, ".zip") {
			continue
		}
		data, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return err
		}
		sums = fmt.Appendf(sums, "%x  %s\n", sha256.Sum256(data), name)
	}
	return os.WriteFile(filepath.Join(dir, "checksums.txt"), sums, 0o644)
}
