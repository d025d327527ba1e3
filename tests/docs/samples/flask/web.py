from flask import Flask

import jobs
from views import users


def create_app(database="real.db"):
    app = Flask("shop")
    app.config["DATABASE"] = database
    app.register_blueprint(users)
    jobs.init_app(app)
    return app
