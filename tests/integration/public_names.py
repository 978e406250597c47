"""Writes C++ that uses each public name of some headers, from clang's syntax tree of them.

A function is called with its arguments, with and without those that have a default, and its address is taken unless it
has overloads. A member has its type, an aggregate takes its members in their order, and a variant has its number of
alternatives. Of a template only the name is used. A constant of C has its number, which built programs contain.
"""

import json
import re
from collections import Counter
from typing import NamedTuple

import harness

CLANG = ["clang++-22", "-std=c++20", "-fsyntax-only", "-w"]
TYPES = ("CXXRecordDecl", "EnumDecl", "TypeAliasDecl", "TypedefDecl")
FUNCTIONS = ("FunctionDecl", "CXXMethodDecl", "CXXConstructorDecl", "CXXConversionDecl")
TEMPLATES = ("ClassTemplateDecl", "FunctionTemplateDecl", "TypeAliasTemplateDecl", "VarTemplateDecl", "ConceptDecl")


class Use(NamedTuple):
    name: str  # Such as bellwether::client::Session::ended. & marks its address, and "visit" the size of a variant.
    namespace: str
    code: str  # Declarations, in one line.


def uses_of_cpp(includes, folder):
    """The headers are in `folder`."""
    text = _syntax_tree(includes, folder, "-Xclang", "-ast-dump-filter=bellwether")
    trees = json.loads("[" + text.replace("\n}\n{", "\n},\n{") + "]")
    return list(_in_namespace([tree for tree in trees if tree["kind"] == "NamespaceDecl"], ""))


def uses_of_c(include, folder):
    blocks = [node for node in json.loads(_syntax_tree(include, folder))["inner"] if node["kind"] == "LinkageSpecDecl"]
    nodes = [node for block in blocks for node in block.get("inner", [])]
    for node, following in zip(nodes, nodes[1:]):
        node.setdefault("name", following.get("name", ""))  # typedef struct { ... } name;
    return list(_in_namespace([node for node in nodes if node.get("name", "").startswith("bw_")], ""))


def broken(uses, includes, folder):
    """The names whose use does not compile with the headers in `folder`, each with an error."""
    lines = ["#include <concepts>", "#include <utility>", "#include <variant>", *includes.splitlines(),
             "template <class T> T&& some();",
             "template <class From, class To> concept Gives = std::same_as<From, To> || std::convertible_to<From, To>;"]
    first = len(lines) + 1
    lines += [f"namespace {use.namespace}{'::' * bool(use.namespace)}use{number} {{ {use.code} }}"
              for number, use in enumerate(uses)]
    result = harness.run(*CLANG, "-I", folder, "-ferror-limit=0", "-fno-caret-diagnostics", "-fno-spell-checking",
                         "-x", "c++", "-", input="\n".join(lines), status=None, timeout=600)
    found = {}
    for error in re.split(r"(?m)^(?=.* error: )", result.err):
        if " error: " in error:
            at = [int(line) for line in re.findall(r"(?m)^<stdin>:(\d+):\d+:", error) if int(line) >= first]
            assert at, error
            found[uses[at[0] - first].name] = error.splitlines()[0]
    assert bool(found) == (result.status != 0), result.err
    return found


def _syntax_tree(source, folder, *flags):
    return harness.run(*CLANG, "-I", folder, "-Xclang", "-ast-dump=json", *flags, "-x", "c++", "-", input=source,
                       timeout=600).out


def _in_namespace(nodes, namespace):
    overloads = Counter()
    found = list(_flattened(nodes, namespace))
    for space, node in found:
        overloads[space, node.get("name")] += "previousDecl" not in node
    for space, node in found:
        if "parentDeclContextId" not in node:  # Otherwise it defines a member outside its class.
            for name, code in _of(node, space, "", overloads[space, node.get("name")] > 1):
                yield Use(name, space, code)


def _flattened(nodes, namespace):
    for node in nodes:
        if node["kind"] != "NamespaceDecl":
            yield namespace, node
        elif "name" in node:
            yield from _flattened(node.get("inner", []), f"{namespace}::{node['name']}".removeprefix("::"))


def _of(node, scope, owner, is_overloaded):
    """Pairs of a name and its use. `owner` is the class, if the declaration is a member of one."""
    kind, name = node["kind"], f"{scope}::{node.get('name')}".removeprefix("::")
    type_ = node.get("type", {}).get("qualType", "")
    if node.get("isImplicit") or node.get("explicitlyDeleted") or not node.get("name"):
        return
    if kind in TYPES:
        yield name, f"using Used = ::{name};"
    if kind == "CXXRecordDecl" and node.get("completeDefinition"):
        yield from _of_class(node, name)
    elif kind == "EnumDecl":
        yield from _of_enum(node, name, keeps_numbers=not scope)
    elif kind == "TypeAliasDecl" and type_.startswith("std::variant<"):
        yield f"visit {name}", f"static_assert(std::variant_size_v<::{name}> == std::variant_size_v<{type_}>);"
    elif kind in ("FieldDecl", "VarDecl"):
        yield name, f"static_assert(std::is_same_v<decltype(::{name}), {type_}>);"
    elif kind in FUNCTIONS:
        yield from _of_function(node, name, owner, is_overloaded)
    elif kind in TEMPLATES and not owner:
        yield name, f"using ::{name};"
    elif kind in TEMPLATES and not owner.endswith(f"::{node['name']}"):
        yield name, f"struct Used : ::{owner} {{ using ::{name}; }};"


def _of_enum(node, name, keeps_numbers):
    number = -1
    for each in node.get("inner", []):
        if each["kind"] == "EnumConstantDecl":
            constant = f"{name}::{each['name']}"
            yield constant, f"auto used = ::{constant};"
            if keeps_numbers:
                given = re.search(r'"value": "(-?\d+)"', json.dumps(each))
                number = int(given[1]) if given else number + 1
                yield constant, f"static_assert(::{constant} == {number});"


def _of_class(node, name):
    public, is_public = [], node["tagUsed"] != "class"
    for each in node.get("inner", []):
        if each["kind"] == "AccessSpecDecl":
            is_public = each["access"] == "public"
        elif is_public and not each.get("isImplicit"):
            public.append(each)
    # Types are spelt as the class sees them.
    nested = "".join(f"using {each['name']} = ::{name}::{each['name']}; " for each in public
                     if each["kind"] in TYPES and each.get("name"))
    nested += f"using {node['name']} = ::{name}; "
    overloads = Counter(each.get("name") for each in node.get("inner", []))
    uses = [use for each in public for use in _of(each, name, name, overloads[each.get("name")] > 1)]
    fields = [each for each in public if each["kind"] == "FieldDecl"]
    if node["definitionData"].get("isAggregate") and not node.get("bases"):
        if not any(re.search(r"]$|atomic<", each["type"]["qualType"]) for each in fields):  # These cannot be moved.
            values = [f"some<decltype(::{name}::{each['name']})>()" for each in fields]
            named = [f".{each['name']} = {value}" for each, value in zip(fields, values)]
            uses += [(f"{name}{{}}", f"auto used = ::{name}{{{', '.join(each)}}};") for each in (values, named)]
    for used, code in uses:
        yield used, f"{nested}namespace member {{ {code} }}"


def _of_function(node, name, owner, is_overloaded):
    parameters = [each for each in node.get("inner", []) if each["kind"] == "ParmVarDecl"]
    signature = node["type"]["qualType"]
    result = re.match(r"(?:[^(<]|<.*?>(?=[^<>]*\())*", signature)[0]
    if node["kind"] == "CXXConstructorDecl":
        called, result = f"::{owner}", "void"
    elif node["kind"] == "FunctionDecl" or node.get("storageClass") == "static":
        called = f"::{name}"
    else:
        qualifiers = signature.rpartition(")")[2]
        called = f"some<{'const ' * ('const' in qualifiers)}::{owner}{'&' * ('&&' not in qualifiers)}>().{node['name']}"
    for count in {len(parameters), sum("init" not in each for each in parameters)}:
        call = f"{called}({', '.join('some<%s>()' % each['type']['qualType'] for each in parameters[:count])})"
        is_free = result.strip() == "void" or re.search(r"\bauto\b", result)
        # decltype makes no object, so a result may be a vector of a class that the headers only declare.
        yield name, f"void used() {{ {call}; }}" if is_free else f"static_assert(Gives<decltype({call}), {result}>);"
    if not is_overloaded and node["kind"] != "CXXConstructorDecl" and not node["name"].startswith("operator"):
        yield f"&{name}", f"auto used = &::{name};"
