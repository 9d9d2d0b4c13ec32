// Mutates etcd's server for scripts/mutate-servers. Reads the output of "go list -deps -export -json".
//
// Without arguments, it prints all sites. Given the ids of some, it writes their files to ./server, with a switch at
// each of these sites. Every line keeps its number.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const module = "go.etcd.io/etcd/server/v3"

var (
	includedPackages = regexp.MustCompile("^" + module + `/(lease|storage(/(backend|mvcc|schema|wal))?|` +
		`etcdserver(/(apply|cindex|read|txn|api/(membership|rafthttp|snap)))?)$`)
	excludedFiles = regexp.MustCompile(`metrics|tracing|zap_|probing|verify|auth|access_control|txn/util`)
	positions     = token.NewFileSet()
)

type listedPackage struct {
	ImportPath, Dir, Export string
	GoFiles                 []string
}

func main() {
	packages, exports := readPackages()
	config := types.Config{Importer: importer.ForCompiler(positions, "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(exports[path])
	})}
	count := 0
	for _, listed := range packages {
		var files []*ast.File
		for _, name := range listed.GoFiles {
			files = append(files, must(parser.ParseFile(positions, filepath.Join(listed.Dir, name), nil, 0)))
		}
		info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{}}
		must(config.Check(listed.ImportPath, positions, files, info))
		for i, name := range listed.GoFiles {
			path := filepath.Join("server", strings.TrimPrefix(listed.ImportPath, module), name)
			if excludedFiles.MatchString(path) {
				continue
			}
			source := must(os.ReadFile(filepath.Join(listed.Dir, name)))
			sites := findSites(files[i], info, count+1)
			count += len(sites)
			if len(os.Args) == 1 {
				printSites(path, source, sites)
			} else if drawn := slices.DeleteFunc(sites, isNotDrawn); len(drawn) > 0 {
				check(os.WriteFile(path, addSwitches(files[i], source, drawn), 0o644))
			}
		}
	}
}

// readPackages returns the packages to mutate, and the file with the types of every package.
func readPackages() (included []listedPackage, exports map[string]string) {
	exports = map[string]string{}
	for input := json.NewDecoder(os.Stdin); input.More(); {
		var listed listedPackage
		check(input.Decode(&listed))
		exports[listed.ImportPath] = listed.Export
		if includedPackages.MatchString(listed.ImportPath) {
			included = append(included, listed)
		}
	}
	return included, exports
}

func isNotDrawn(s site) bool {
	return !slices.Contains(os.Args[1:], strconv.Itoa(s.id))
}

func printSites(path string, source []byte, sites []site) {
	lines := strings.Split(strings.ReplaceAll(string(source), "\t", " "), "\n")
	for _, s := range sites {
		line := positions.Position(s.node.Pos()).Line
		fmt.Printf("%d\t%s\t%d\t%s\t%s\t%s\n", s.id, path, line, s.function, s.description, lines[line-1])
	}
}

// addSwitches relies on a site preceding those that it encloses.
func addSwitches(file *ast.File, source []byte, sites []site) []byte {
	opening := map[token.Pos]string{}
	closing := map[token.Pos]string{file.Name.End(): fmt.Sprintf("; import %q", module+"/mutant")}
	operators := map[token.Pos]edit{}
	for _, s := range sites {
		withID := strings.NewReplacer("$ID", strconv.Itoa(s.id))
		opening[s.node.Pos()] += withID.Replace(s.before)
		closing[s.node.End()] = s.after + closing[s.node.End()]
		s.replacement = withID.Replace(s.replacement)
		operators[s.operatorPos] = s.edit
	}
	var result bytes.Buffer
	for pos := file.FileStart; pos < file.FileEnd; {
		result.WriteString(closing[pos] + opening[pos])
		if replaced, found := operators[pos]; found {
			result.WriteString(replaced.replacement)
			pos += token.Pos(len(replaced.operator.String()))
		} else {
			result.WriteByte(source[pos-file.FileStart])
			pos++
		}
	}
	return result.Bytes()
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
