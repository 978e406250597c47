"""The page of a daemon in a browser, as its reader sees and uses it."""

import json

import harness
from integration.browser import Browser

PHONE = 390  # Pixels.
OVERVIEW = "section:not(.close) > .lanes"  # The timeline, without the change that is shown up close.
PATIENCE = 20  # Seconds. The page asks every two.


def element(selector):
    return f"document.querySelector({json.dumps(selector)})"


def elements(selector):
    return f"[...document.querySelectorAll({json.dumps(selector)})]"


class LivePage(Browser):
    def visit(self, node):
        self.open(f"http://127.0.0.1:{node.http_port}/")
        self.wait_for(f"!!{element('h1')}", PATIENCE)

    def text(self, selector):
        return self.run(f"{element(selector)}?.innerText ?? ''")

    def until_says(self, selector, pattern):
        self.wait_for(f"new RegExp({json.dumps(pattern)}).test({element(selector)}?.innerText ?? '')", PATIENCE)

    def boxes(self, selector):
        """Where these elements are on the screen, each with the `title` that a drawing gives it."""
        return self.run(f"{elements(selector)}.map((each) => ({{...each.getBoundingClientRect().toJSON(), "
                        "title: each.querySelector('title')?.textContent}))")

    def middle_of(self, selector):
        """Scrolls to it first."""
        self.wait_for(f"!!{element(selector)}", PATIENCE)
        self.run(f"{element(selector)}.scrollIntoView({{block: 'center'}})")
        box = self.boxes(selector)[0]
        return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2

    def is_on_screen(self, selector):
        box = self.boxes(selector)[0]
        return box["top"] >= 0 and box["bottom"] <= self.run("innerHeight")

    def select(self, label):
        """An expression for the select with this label."""
        return f"{elements('label')}.find((each) => each.innerText.startsWith({json.dumps(label)}))?.control"

    def choose(self, label, text):
        option = f"[...{self.select(label)}?.options ?? []].find((each) => each.text === {json.dumps(text)})"
        self.wait_for(f"!!{option}", PATIENCE)
        self.run(f"{option}.selected = true; {self.select(label)}.dispatchEvent(new Event('change'))")

    def until_chosen(self, label, text):
        self.wait_for(f"{self.select(label)}?.selectedOptions[0].text === {json.dumps(text)}", PATIENCE)

    def until_redrawn(self, selector):
        """Waits until this part of the page has had another text, twice."""
        for _ in range(2):
            before = json.dumps(self.run(f"{element(selector)}.textContent"))
            self.wait_for(f"{element(selector)}.textContent !== {before}", PATIENCE)


class PageCase(harness.TestCase):
    def setUp(self):
        harness.need("chromium")
        self.page = self.enterContext(LivePage())
        self.page.look()

    def tearDown(self):
        self.assertEqual([each for each in self.page.events if each["method"] == "Runtime.exceptionThrown"], [])
